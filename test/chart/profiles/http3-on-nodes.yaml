# HTTP/3 on fixed ports of the nodes.
service: { type: NodePort, http3: true, nodePorts: { http: 30081, https: 30044 } }
haproxy: { hostPorts: { http: 80, https: 443 } }
