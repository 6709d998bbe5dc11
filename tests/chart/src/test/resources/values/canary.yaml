# A canary rollout of the last pod, with an image pinned by digest.
auth: {adminToken: {existingSecret: canvass-admin}}
image:
  repository: registry.example.net:5000/stores/canvass
  tag: v1.4.2
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
imagePullSecrets: [{name: registry}]
updateStrategy: {partition: 2}
