# The first step of enabling TLS on a running cluster: peers accept both TLS and plaintext, and clients are unaffected.
auth: {adminToken: {existingSecret: canvass-admin}}
tls: {enabled: true, existingSecret: canvass-certificates, client: false, peerMode: accept}
