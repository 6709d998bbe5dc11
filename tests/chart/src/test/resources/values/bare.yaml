# All optional parts disabled.
auth: {insecure: true}
antiAffinity: none
podDisruptionBudget: {enabled: false}
networkPolicy: {enabled: false}
topologySpread: {enabled: false}
serviceAccount: {create: false}
preflight: {enabled: false}
tests: {enabled: false}
preStopSleepSeconds: 0
