{{- if .Values.tests.enabled }}
# helm test: checks that the cluster has a leader and a member for each pod, and that every voter is ready.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "canvass.fullname" . }}-test
  namespace: {{ .Release.Namespace }}
  {{- /* The pod stays until the next test, because Helm 3 would delete it before it reads the log. */}}
  {{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
  {{- $labels := omit (include "canvass.labels" . | fromYaml) "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
  {{- include "canvass.toolMetadata" (dict "root" . "component" "test" "labels" $labels "annotations" $hook) | nindent 2 }}
spec:
  {{- include "canvass.toolPod" . | nindent 2 }}
  serviceAccountName: {{ include "canvass.serviceAccountName" . | quote }}
  containers:
    - name: status
      image: {{ include "canvass.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [kvctl]
      args:
        - status
        - --url={{ include "canvass.url" . }}
      env:
        - name: KVCTL_MEMBERS
          value: {{ .Values.replicas | toString | quote }}
        # Nodes that have just started can still hold an election.
        - name: KVCTL_STATUS_WAIT
          value: 1m
      {{- with include "canvass.toolEnv" . | trim }}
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
