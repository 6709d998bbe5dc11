# All optional parts enabled. Has a golden file.
replicas: 5
auth: {adminToken: {existingSecret: canvass-admin}}
config:
  kv.raft.election-timeout: 2s
  kv.history.max-revisions: 2000000
tls:
  enabled: true
  source: certManager
  certManager:
    issuerRef: {name: our-authority}
etcd: {enabled: true}
backup: {enabled: true}
monitoring:
  serviceMonitor: {enabled: true, tokenSecret: {name: canvass-monitor}}
  prometheusRule: {enabled: true}
networkPolicy:
  httpFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}}]
