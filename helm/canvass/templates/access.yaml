{{- if include "canvass.appliesAccess" . }}
{{- /* With --reuse-values, a release may lack these defaults. */}}
{{- $access := merge (dict) (default dict .Values.access) (dict "roles" list "certificates" list) }}
{{- with set (omit . "Values") "Values" (set (omit .Values "access") "access" $access) }}
{{- include "canvass.checkAccess" . }}
{{- $pod := include "canvass.accessPod" . }}
{{- $deadline := default 900 .Values.access.deadlineSeconds | int64 }}
# Applies the declared roles and tokens. It is not a hook, because Helm would then wait for it during a repair.
apiVersion: batch/v1
kind: Job
metadata:
  # Each revision has its own Job, which reads the Secrets again.
  name: {{ include "canvass.fullname" . }}-access-{{ print .Release.Revision $pod $deadline | sha256sum | trunc 8 }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
    app.kubernetes.io/component: access
spec:
  # During a rollout, the old pods may reject a new admin token.
  backoffLimit: 4
  activeDeadlineSeconds: {{ $deadline }}
  template:
    {{- $pod | nindent 4 }}
{{- end }}
{{- end }}
