annotations:
  haproxy-haptic.org/bearer-token-secret:
    feature: route.bearerToken.tokens
    type: secret-ref
    syntax: secret-data
    security: true
    doc: A Secret whose values are the tokens of the clients.
