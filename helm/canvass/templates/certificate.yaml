{{- if and .Values.tls.enabled (eq .Values.tls.source "certManager") }}
{{- with .Values.tls.certManager }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "canvass.fullname" $ }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "canvass.labels" $ | nindent 4 }}
spec:
  secretName: {{ include "canvass.tlsSecret" $ }}
  issuerRef:
    {{- toYaml .issuerRef | nindent 4 }}
  duration: {{ .duration }}
  renewBefore: {{ .renewBefore }}
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
    rotationPolicy: Always
  usages: [digital signature, key encipherment, server auth, client auth]
  # The shared certificate lists every pod, because a wildcard does not identify a node. It includes spare names, so
  # that new nodes need not wait for a new certificate.
  dnsNames:
    {{- include "canvass.serviceNames" $ | nindent 4 }}
    {{- range $i := until (int (max .pods $.Values.replicas)) }}
    - {{ printf "%s-%d.%s" (include "canvass.fullname" $) $i (include "canvass.podDomain" $) }}
    {{- end }}
{{- end }}
{{- end }}
