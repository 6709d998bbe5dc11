{{- with .Values.monitoring.serviceMonitor }}
{{- if .enabled }}
{{- $web := include "canvass.web" $ | fromYaml }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "canvass.fullname" $ }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "canvass.labels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  namespaceSelector:
    matchNames: [{{ $.Release.Namespace }}]
  # The job is named after the Service, which gives one job per cluster, as the alerts expect.
  # Select the headless Service, so that nodes that are not ready are scraped too.
  selector:
    matchLabels:
      {{- include "canvass.selectorLabels" $ | nindent 6 }}
      app.kubernetes.io/component: node
  endpoints:
    - port: {{ if $web.managementPort }}management{{ else }}http{{ end }}
      path: {{ toYaml $web.metricsPath }}
      scheme: {{ $web.metricsScheme }}
      interval: {{ .interval }}
      scrapeTimeout: {{ .scrapeTimeout }}
      {{- if .tokenSecret.name }}
      authorization:
        type: Bearer
        credentials:
          name: {{ .tokenSecret.name }}
          key: {{ .tokenSecret.key }}
      {{- end }}
      {{- if and (eq $web.metricsScheme "https") (or $.Values.tls.enabled .caSecret.name) }}
      tlsConfig:
        serverName: {{ include "canvass.fullname" $ }}.{{ $.Release.Namespace }}.svc
        ca:
          secret:
            {{- if .caSecret.name }}
            name: {{ .caSecret.name }}
            key: {{ .caSecret.key }}
            {{- else if eq $.Values.tls.source "certManagerCsi" }}
            {{- fail "monitoring: with tls.source=certManagerCsi no Secret holds the authority's certificate. Put it into one and name it in monitoring.serviceMonitor.caSecret.name. Nothing was changed." }}
            {{- else }}
            name: {{ include "canvass.tlsSecret" $ }}
            key: ca.crt
            {{- end }}
      {{- end }}
    {{- if include "canvass.etcdMetricsPort" $ }}
    - port: etcd-metrics
      interval: {{ .interval }}
      scrapeTimeout: {{ .scrapeTimeout }}
      # etcd's alerts select jobs whose name contains "etcd".
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ include "canvass.fullname" $ }}-etcd
    {{- end }}
{{- end }}
{{- end }}
{{- if .Values.monitoring.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "canvass.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
    {{- with .Values.monitoring.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- $alerts := .Files.Get "files/alerts.yaml" }}
  {{- with .Values.monitoring.prometheusRule.runbookUrl }}
  {{- $alerts = $alerts | replace "runbook: docs/runbooks/" (printf "runbook_url: %s/" (trimSuffix "/" .)) }}
  {{- end }}
  {{- $alerts | nindent 2 }}
{{- end }}
{{- with .Values.monitoring.dashboard }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "canvass.fullname" $ }}-dashboard
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "canvass.labels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  canvass.json: |
    {{- $.Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
{{- end }}
