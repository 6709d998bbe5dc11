auth: {adminToken: {existingSecret: canvass-admin}}
tls:
  enabled: true
  source: certManagerCsi
  certManager:
    issuerRef: {name: our-authority}
monitoring:
  serviceMonitor: {enabled: true, caSecret: {name: our-authority-certificate}}
