{{- if .Values.tests.enabled }}
# helm test: checks that the cluster is reachable and has a leader.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "canvass.fullname" . }}-test
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "canvass.toolPod" . | nindent 2 }}
  containers:
    - name: status
      image: {{ include "canvass.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [kvctl]
      args:
        - status
        - --url={{ include "canvass.url" . }}
      {{- with include "canvass.toolEnv" . | trim }}
      env:
        {{- . | nindent 8 }}
      {{- end }}
      securityContext:
        {{- toYaml .Values.securityContext | nindent 8 }}
      resources:
        {{- toYaml .Values.preflight.resources | nindent 8 }}
      volumeMounts:
        {{- include "canvass.toolMounts" . | nindent 8 }}
  volumes:
    {{- include "canvass.toolVolumes" . | nindent 4 }}
{{- end }}
