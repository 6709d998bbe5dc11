replicas: 5
antiAffinity: required
auth: {adminToken: {existingSecret: canvass-admin, key: first-token}}
topologySpread: {whenUnsatisfiable: DoNotSchedule}
