auth: {adminToken: {existingSecret: canvass-admin}}
ports: {http: 18080, peer: 19080}
service:
  type: LoadBalancer
  port: 80
  nodePort: 30080
  annotations: {example.net/internal: "true"}
networkPolicy:
  httpFrom:
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}
    - ipBlock: {cidr: 10.0.0.0/8}
