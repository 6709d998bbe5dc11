replicas: 9
auth: {adminToken: {existingSecret: canvass-admin}}
tls:
  enabled: true
  source: certManager
  clientAuth: want
  certManager:
    issuerRef: {name: our-authority, kind: ClusterIssuer}
    extraDnsNames: [kv.example.net]
