{{- $name := include "canvass.fullname" . }}
# Helm creates this after the preflight has passed. The policy in files/replicas-policy.yaml reads it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-checked
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
    canvass.io/checked-replicas: "true"
  annotations:
    helm.sh/hook: pre-install,pre-upgrade,pre-rollback
    helm.sh/hook-weight: "-4"
    helm.sh/hook-delete-policy: before-hook-creation
data:
  statefulSet: {{ $name }}
  replicas: {{ .Values.replicas | toString | quote }}
