# cert-manager issues the certificates of controllers, agents and webhook.
certificates: { issuerRef: { name: internal, kind: Issuer, group: cert-manager.io } }
