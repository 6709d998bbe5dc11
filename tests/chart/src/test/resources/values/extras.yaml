# Uses every extension point.
fullnameOverride: orders
clusterDomain: example.internal
commonLabels: {team: stores}
podLabels: {example.net/cost: "42"}
podAnnotations: {example.net/scan: "true"}
auth: {adminToken: {existingSecret: canvass-admin}}
config:
  kv.raft.election-timeout: 2s
  kv.history.max-revisions: 2000000
  kv.read.lease.enabled: true
  kv.require-precondition-prefixes: "locks/,config/"
extraEnv:
  - {name: LOGGING_LEVEL_IO_CANVASS, value: debug}
extraEnvFrom: [{configMapRef: {name: from-elsewhere, optional: true}}]
extraVolumes: [{name: heap-dumps, emptyDir: {}}]
extraVolumeMounts: [{name: heap-dumps, mountPath: /dumps}]
nodeSelector: {disk: nvme}
tolerations: [{key: stores, operator: Exists, effect: NoSchedule}]
priorityClassName: stores
persistence: {size: 100Gi, storageClass: fast, accessModes: [ReadWriteOncePod], annotations: {example.net/backup: daily}}
serviceAccount: {name: stores, annotations: {example.net/role: store}}
