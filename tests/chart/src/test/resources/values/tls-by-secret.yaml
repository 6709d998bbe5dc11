auth: {adminToken: {existingSecret: canvass-admin}}
tls: {enabled: true, existingSecret: canvass-certificates}
