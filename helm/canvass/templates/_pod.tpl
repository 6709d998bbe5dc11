{{/* The labels of a node's pod. */}}
{{- define "canvass.podLabels" -}}
{{ include "canvass.nodeLabels" . }}
{{- if (.Values.maintenance).enabled }}
canvass.io/maintenance: "true"
{{- end }}
{{- with merge (dict) (default dict .Values.podLabels) (default dict .Values.commonLabels) }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* A hash of the pod template. A change restarts the pods if, and only if, it changes this hash. */}}
{{- define "canvass.revision" -}}
{{- $parts := list (default dict .Values.podAnnotations) -}}
{{- range list "canvass.podLabels" "canvass.settingsAnnotation" "canvass.podSpec" -}}
{{- $parts = append $parts (include . $ | fromYaml) -}}
{{- end -}}
{{- toJson $parts | sha256sum | trunc 16 -}}
{{- end -}}

{{- define "canvass.podTemplate" -}}
metadata:
  labels:
    {{- include "canvass.podLabels" . | nindent 4 }}
  annotations:
    canvass.io/revision: {{ include "canvass.revision" . | quote }}
    {{- include "canvass.settingsAnnotation" . | nindent 4 }}
    {{- with .Values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- include "canvass.podSpec" . | nindent 2 }}
{{- end -}}

{{- define "canvass.podEnv" -}}
- name: KV_NODE_ID
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
- name: KV_CLUSTER_VOTERS
  valueFrom:
    configMapKeyRef:
      name: {{ include "canvass.fullname" . }}
      key: voters
# Set only if no earlier cluster can exist. Like the voters, it is used only with an empty data directory.
- name: KV_CLUSTER_CONFIRMNEW
  valueFrom:
    configMapKeyRef:
      name: {{ include "canvass.fullname" . }}
      key: new
      optional: true
{{- include "canvass.nodeEnv" . | nindent 0 }}
{{- with .Values.memory.heapPercent }}
# Overrides the image's default. KV_MEMORY_TOTAL takes the actual heap size into account.
- name: JAVA_TOOL_OPTIONS
  value: -XX:MaxRAMPercentage={{ . }}
{{- end }}
# Shown in /v1/version and /actuator/info, so that the preflight knows which pods a change restarts.
- name: MANAGEMENT_INFO_ENV_ENABLED
  value: "true"
- name: INFO_POD_REVISION
  valueFrom:
    fieldRef:
      fieldPath: metadata.annotations['canvass.io/revision']
{{- range .Values.extraEnv }}
{{- toYaml (list .) | nindent 0 }}
{{- /* A reference to a variable that is missing would stay as text, and stop the JVM. */}}
{{- $optional := or ((.valueFrom).configMapKeyRef).optional ((.valueFrom).secretKeyRef).optional }}
{{- if and (eq .name "JAVA_TOOL_OPTIONS") $.Values.memory.heapPercent (not $optional) }}
{{- $own := ternary (default "" .value) "$(JAVA_TOOL_OPTIONS)" (not .valueFrom) }}
{{- if not (contains "$(JAVA_TOOL_OPTIONS)" (default "" .value)) }}
- name: JAVA_TOOL_OPTIONS
  value: {{ printf "-XX:MaxRAMPercentage=%v %s" $.Values.memory.heapPercent $own | toJson }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "canvass.podSpec" -}}
{{- $path := include "canvass.contextPath" . }}
{{- $tls := .Values.tls }}
{{- $scheme := include "canvass.scheme" . | upper -}}
serviceAccountName: {{ include "canvass.serviceAccountName" . }}
automountServiceAccountToken: false
# A Service named kv-peer would otherwise set KV_PEER_PORT, which is one of our settings.
enableServiceLinks: false
terminationGracePeriodSeconds: {{ if (.Values.maintenance).enabled }}5{{ else }}{{ .Values.terminationGracePeriodSeconds }}{{ end }}
{{- with .Values.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
securityContext:
  {{- include "canvass.podSecurityContext" . | nindent 2 }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with include "canvass.placement" . | trim }}
{{ . }}
{{- end }}
{{- with .Values.extraInitContainers }}
initContainers:
  {{- range . }}
  {{- $context := default $.Values.securityContext .securityContext }}
  {{- list (set (deepCopy .) "securityContext" $context) | toYaml | nindent 2 }}
  {{- end }}
{{- end }}
containers:
  - name: canvass
    image: {{ include "canvass.image" . }}
    imagePullPolicy: {{ .Values.image.pullPolicy }}
    {{- if (.Values.maintenance).enabled }}
    command: [sleep, infinity]
    {{- end }}
    securityContext:
      {{- toYaml .Values.securityContext | nindent 6 }}
    env:
      {{- include "canvass.podEnv" . | include "canvass.uniqueEnv" | nindent 6 }}
    {{- with .Values.extraEnvFrom }}
    envFrom:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    ports:
      - name: http
        containerPort: {{ .Values.ports.http }}
        protocol: TCP
      - name: peer
        containerPort: {{ .Values.ports.peer }}
        protocol: TCP
      {{- with include "canvass.managementPort" . }}
      - name: management
        containerPort: {{ . }}
        protocol: TCP
      {{- end }}
      {{- with include "canvass.etcdPort" . }}
      - name: etcd
        containerPort: {{ . }}
        protocol: TCP
      {{- end }}
      {{- with include "canvass.etcdMetricsPort" . }}
      - name: etcd-metrics
        containerPort: {{ . }}
        protocol: TCP
      {{- end }}
    {{- if not (.Values.maintenance).enabled }}
    # A node that is replaying its log or waiting for bootstrap is live but not ready.
    startupProbe:
      httpGet:
        path: {{ $path }}/livez
        port: http
        scheme: {{ $scheme }}
      {{- toYaml .Values.probes.startup | nindent 6 }}
    # Fails only if a restart can help, never for a missing leader, a full disk or an expired certificate.
    livenessProbe:
      httpGet:
        path: {{ $path }}/livez
        port: http
        scheme: {{ $scheme }}
      {{- toYaml .Values.probes.liveness | nindent 6 }}
    {{- end }}
    readinessProbe:
      httpGet:
        path: {{ $path }}/readyz
        port: http
        scheme: {{ $scheme }}
      {{- toYaml .Values.probes.readiness | nindent 6 }}
    {{- if and .Values.preStopSleepSeconds (not (.Values.maintenance).enabled) }}
    lifecycle:
      # Wait until the pod is removed from the endpoints. The node then transfers leadership and remains a
      # member.
      preStop:
        {{- if semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}
        sleep:
          seconds: {{ .Values.preStopSleepSeconds }}
        {{- else }}
        exec:
          command: ["sleep", {{ .Values.preStopSleepSeconds | toString | quote }}]
        {{- end }}
    {{- end }}
    resources:
      {{- toYaml .Values.resources | nindent 6 }}
    volumeMounts:
      - name: data
        mountPath: /data
      # RocksDB unpacks its library there and loads it.
      - name: tmp
        mountPath: /tmp
      - name: config
        mountPath: /etc/canvass/config
        readOnly: true
      {{- if $tls.enabled }}
      # Mount the whole directory, because a subPath mount does not receive renewed certificates.
      - name: tls
        mountPath: /etc/canvass/tls
        readOnly: true
      {{- end }}
      {{- range list "canvass.peerMount" "canvass.adminMount" "canvass.kvctlMount" "canvass.backupMount" "canvass.issuerMount" }}
      {{- with include . $ }}
      {{- . | nindent 6 }}
      {{- end }}
      {{- end }}
      {{- with .Values.extraVolumeMounts }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
volumes:
  - name: tmp
    emptyDir:
      sizeLimit: {{ .Values.tmp.sizeLimit }}
  {{- include "canvass.settingsVolume" . | nindent 2 }}
  {{- if $tls.enabled }}
  {{- include "canvass.tlsVolume" . | nindent 2 }}
  {{- end }}
  {{- range list "canvass.peerVolume" "canvass.adminVolume" "canvass.kvctlVolume" "canvass.backupVolume" "canvass.issuerVolume" }}
  {{- with include . $ | trim }}
  {{- . | nindent 2 }}
  {{- end }}
  {{- end }}
  {{- with .Values.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}
