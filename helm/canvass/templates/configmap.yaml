{{- include "canvass.check" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "canvass.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
data:
  # Used only with an empty data directory. Changing it does not restart any pod.
  voters: {{ include "canvass.voters" . | quote }}
  {{- if or .Values.confirmNew (eq (int .Values.replicas) 1) }}
  # Lets the first pod form a cluster alone (kv.cluster.confirm-new). With several pods the operator must confirm this,
  # because `helm template` (and so Argo CD) cannot distinguish an installation from an upgrade.
  new: "true"
  {{- end }}
  application.yaml: |
    # Settings shared by all pods. Per-pod settings are in the environment.
    {{- with include "canvass.ownSettings" . | trim }}
    {{- . | nindent 4 }}
    {{- end }}
    {{- with include "canvass.config" . | trim }}
    {{- . | nindent 4 }}
    {{- end }}
