{{- range $secret, $status := include "canvass.unsafeRevisions" . | fromYaml }}
---
# Helm deletes an object that has a hook's name, and then the hook. This removes a revision from the release's history.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "canvass.labels" $ | nindent 4 }}
  annotations:
    {{- /* A failed upgrade needs the deployed revision. */}}
    helm.sh/hook: {{ ternary "post-upgrade" "pre-upgrade" (eq $status "deployed") }}
    helm.sh/hook-weight: "-3"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
