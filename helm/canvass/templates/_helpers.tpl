{{/* The base name of all resources and node IDs. Truncated, so that suffixes such as -headless fit in 63 characters. */}}
{{- define "canvass.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride -}}
{{- else -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- if contains $name .Release.Name -}}
{{- .Release.Name | trunc 45 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 45 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "canvass.headless" -}}
{{- include "canvass.fullname" . }}-headless
{{- end -}}

{{/* The DNS suffix of the pods. */}}
{{- define "canvass.podDomain" -}}
{{- printf "%s.%s.svc.%s" (include "canvass.headless" .) .Release.Namespace .Values.clusterDomain -}}
{{- end -}}

{{- define "canvass.scheme" -}}
{{- if and .Values.tls.enabled .Values.tls.client }}https{{ else }}http{{ end -}}
{{- end -}}

{{/* The URL of the client Service, which routes to ready nodes. */}}
{{- define "canvass.url" -}}
{{- printf "%s://%s.%s.svc.%s:%d" (include "canvass.scheme" .) (include "canvass.fullname" .) .Release.Namespace .Values.clusterDomain (int .Values.service.port) -}}
{{- include "canvass.contextPath" . -}}
{{- end -}}

{{- define "canvass.selectorLabels" -}}
app.kubernetes.io/name: {{ default .Chart.Name .Values.nameOverride }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{/* The labels by which Services, policies and the StatefulSet select nodes. */}}
{{- define "canvass.nodeLabels" -}}
{{ include "canvass.selectorLabels" . }}
app.kubernetes.io/component: node
{{- end -}}

{{- define "canvass.labels" -}}
{{ include "canvass.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-" }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{- define "canvass.image" -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) -}}
{{- end -}}
{{- end -}}

{{/* The image's version: preflight.version, else the image tag, else the chart's appVersion. */}}
{{- define "canvass.version" -}}
{{- $tag := trimPrefix "v" .Values.image.tag -}}
{{- if .Values.preflight.version -}}
{{- .Values.preflight.version -}}
{{- else if regexMatch "^[0-9]+\\.[0-9]+\\.[0-9]+" $tag -}}
{{- $tag -}}
{{- else -}}
{{- .Chart.AppVersion -}}
{{- end -}}
{{- end -}}

{{- define "canvass.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "canvass.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{/* The initial voters, used only for bootstrap. After that, the log defines the members. */}}
{{- define "canvass.voters" -}}
{{- $voters := list -}}
{{- $path := include "canvass.contextPath" . -}}
{{- range $i := until (int (min .Values.replicas .Values.bootstrapReplicas)) -}}
{{- $pod := printf "%s-%d" (include "canvass.fullname" $) $i -}}
{{- $host := printf "%s.%s" $pod (include "canvass.podDomain" $) -}}
{{- $voters = append $voters (printf "%s@%s:%d=%s://%s:%d%s" $pod $host (int $.Values.ports.peer) (include "canvass.scheme" $) $host (int $.Values.ports.http) $path) -}}
{{- end -}}
{{- join "," $voters -}}
{{- end -}}

{{/* A Kubernetes quantity such as 1.5Gi, in bytes. */}}
{{- define "canvass.bytes" -}}
{{- $text := include "canvass.scalar" . -}}
{{- $number := regexFind "^[0-9.]+([eE][0-9]+)?" $text -}}
{{- $units := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 -}}
{{- mulf $number (get $units (trimPrefix $number $text)) | ceil | int64 -}}
{{- end -}}

{{/* The labels and annotations of a Job's pod or the test pod. Takes the root context, the component, and more labels and annotations. */}}
{{- define "canvass.toolMetadata" -}}
{{- $values := .root.Values -}}
labels:
  {{- include "canvass.selectorLabels" .root | nindent 2 }}
  app.kubernetes.io/component: {{ .component }}
  {{- with merge (dict) (default dict ($values.jobs).podLabels) (default dict $values.podLabels) (default dict $values.commonLabels) (default dict .labels) }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with merge (dict) (default dict .annotations) (default dict ($values.jobs).podAnnotations) (default dict $values.podAnnotations) }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* OpenShift assigns the user and groups, and refuses those of the image. IDs that the user has changed stay. */}}
{{- define "canvass.podSecurityContext" -}}
{{- $assigned := ternary .Values.openShift (.Capabilities.APIVersions.Has "security.openshift.io/v1") (kindIs "bool" .Values.openShift) }}
{{- $context := dict }}
{{- range $key, $value := .Values.podSecurityContext }}
{{- $ofImage := and (has $key (list "runAsUser" "runAsGroup" "fsGroup")) (eq (int $value) 10001) }}
{{- if not (or (kindIs "invalid" $value) (and $assigned $ofImage)) }}
{{- $_ := set $context $key $value }}
{{- end }}
{{- end }}
{{- toYaml $context }}
{{- end -}}

{{/* Pod settings for the Jobs and the test pod. */}}
{{- define "canvass.toolPod" -}}
restartPolicy: Never
automountServiceAccountToken: false
enableServiceLinks: false
{{- with .Values.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
securityContext:
  {{- include "canvass.podSecurityContext" . | nindent 2 }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- end -}}
