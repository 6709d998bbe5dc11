# Backups to an existing volume, with a cluster token instead of the initial admin token.
auth: {kvctlToken: {existingSecret: canvass-kvctl, key: ops}}
tls: {enabled: true, existingSecret: canvass-certificates}
antiAffinity: spread
backup: {enabled: true, schedule: "30 */6 * * *", keep: 28, existingClaim: canvass-backups}
