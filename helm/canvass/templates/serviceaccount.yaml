{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "canvass.serviceAccountName" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
# Nodes do not use the Kubernetes API.
automountServiceAccountToken: false
{{- end }}
