{{- if .Values.podDisruptionBudget.enabled }}
# Limits evictions only. The preflight Job protects rollouts.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "canvass.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
spec:
  maxUnavailable: {{ .Values.podDisruptionBudget.maxUnavailable }}
  # Otherwise a crashing pod blocks the drain of its host whenever the cluster is down.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "canvass.nodeLabels" . | nindent 6 }}
{{- end }}
