{{- /* In maintenance mode, pods are not replaced automatically and a node is expected to be down. */}}
{{- if and .Values.preflight.enabled (not (.Values.maintenance).enabled) }}
# Checks that the cluster is ready for an upgrade and that every member keeps its pod. A failure stops Helm before any
# change.
# For the reason, run: kubectl logs job/{{ include "canvass.fullname" . }}-preflight
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "canvass.fullname" . }}-preflight
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
    app.kubernetes.io/component: preflight
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: "-5"
    # Keep a failed Job until the next upgrade, so that its log can be read.
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  # A failed check is a valid result. Retries would only delay it.
  backoffLimit: 0
  activeDeadlineSeconds: {{ .Values.preflight.deadlineSeconds }}
  template:
    metadata:
      labels:
        {{- include "canvass.selectorLabels" . | nindent 8 }}
        app.kubernetes.io/component: preflight
    spec:
      {{- include "canvass.toolPod" . | nindent 6 }}
      containers:
        - name: preflight
          image: {{ include "canvass.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [kvctl]
          args:
            - preflight
            - --url={{ default (include "canvass.url" .) .Values.preflight.url }}
            - --replicas={{ .Values.replicas }}
            - --pods={{ include "canvass.fullname" . }}
            - --version={{ include "canvass.version" . }}
            - --max-lag={{ int64 .Values.preflight.maxLag }}
          {{- $firstTls := and (eq (include "canvass.scheme" .) "https") (eq .Values.tls.source "certManager") }}
          {{- with include "canvass.toolEnv" . | trim }}
          env:
            {{- . | nindent 12 }}
            {{- if $firstTls }}
            # Used while the certificate does not exist, during the upgrade that enables TLS.
            - name: KVCTL_URL_BEFORE_TLS
              value: {{ default (include "canvass.url" $) $.Values.preflight.url | replace "https://" "http://" }}
            {{- end }}
          {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          resources:
            {{- toYaml .Values.preflight.resources | nindent 12 }}
          volumeMounts:
            {{- include "canvass.toolMounts" . | nindent 12 }}
      volumes:
        {{- include "canvass.toolVolumes" . | nindent 8 }}
{{- end }}
