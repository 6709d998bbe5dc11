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
{{- range $i := until (int (min .Values.replicas .Values.bootstrapReplicas)) -}}
{{- $pod := printf "%s-%d" (include "canvass.fullname" $) $i -}}
{{- $host := printf "%s.%s" $pod (include "canvass.podDomain" $) -}}
{{- $voters = append $voters (printf "%s@%s:%d=%s://%s:%d" $pod $host (int $.Values.ports.peer) (include "canvass.scheme" $) $host (int $.Values.ports.http)) -}}
{{- end -}}
{{- join "," $voters -}}
{{- end -}}

{{/* Helm reads 1000000 as a float, and prints it as 1e+06. */}}
{{- define "canvass.scalar" -}}
{{- if and (kindIs "float64" .) (eq (float64 .) (floor .)) -}}
{{- printf "%d" (int64 .) -}}
{{- else -}}
{{- toString . -}}
{{- end -}}
{{- end -}}

{{/* The settings that the chart manages. */}}
{{- define "canvass.ownSettings" -}}
server.address: "0.0.0.0"
{{- if .Values.tls.enabled }}
{{- $bundle := "spring.ssl.bundle.pem.canvass" }}
{{ $bundle }}.keystore.certificate: "file:/etc/canvass/tls/tls.crt"
{{ $bundle }}.keystore.private-key: "file:/etc/canvass/tls/tls.key"
{{ $bundle }}.truststore.certificate: "file:/etc/canvass/tls/ca.crt"
{{ $bundle }}.reload-on-update: "true"
{{- if .Values.tls.client }}
server.ssl.bundle: "canvass"
server.ssl.client-auth: {{ .Values.tls.clientAuth | quote }}
{{- end }}
{{- if .Values.tls.peer }}
kv.peer.tls.bundle: "canvass"
kv.peer.tls.mode: {{ .Values.tls.peerMode | quote }}
kv.peer.tls.identity: {{ printf "dns:{id}.%s" (include "canvass.podDomain" .) | quote }}
{{- end }}
{{- end }}
{{- if .Values.auth.insecure }}
kv.security.insecure: "true"
{{- else }}
kv.security.authentication: "true"
{{- if .Values.auth.adminToken.existingSecret }}
kv.security.admin-token-file: "/etc/canvass/admin/token"
{{- end }}
{{- end }}
{{- end -}}

{{- define "canvass.config" -}}
{{- range $name, $value := .Values.config }}
{{- range $own := list "kv.node." "kv.data-dir" "kv.cluster.voters" "kv.peer.advertise" "kv.peer.port" "kv.peer.host" "kv.peer.tls." "server.port" "server.ssl." "server.address" "spring.ssl." "kv.security.insecure" "kv.security.authentication" "kv.security.admin-token-file" }}
{{- if hasPrefix $own $name }}
{{- fail (printf "config: %s is set by the chart itself. Remove it from config and use the matching value ('helm show readme' lists them). Nothing was changed." $name) }}
{{- end }}
{{- end }}
{{ $name | quote }}: {{ include "canvass.scalar" $value | quote }}
{{- end }}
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
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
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

{{/* Checks on the values that the schema cannot express. */}}
{{- define "canvass.check" -}}
{{- $secret := or .Values.auth.adminToken.existingSecret (.Values.auth.kvctlToken).existingSecret }}
{{- if and (not $secret) (not .Values.auth.insecure) }}
{{- fail (printf "auth: no credentials are configured. Create a Secret with the initial admin token and pass its name:\n\n  kubectl create secret generic canvass-admin -n %s --from-literal=token=\"$(openssl rand -hex 32)\"\n  ... --set auth.adminToken.existingSecret=canvass-admin\n\nOr set auth.insecure=true, which gives full access to anyone who can reach the service. Nothing was installed." .Release.Namespace) }}
{{- end }}
{{- if and $secret .Values.auth.insecure }}
{{- fail "auth: insecure=true disables authentication, but a token Secret is also set. Set one of the two. Nothing was changed." }}
{{- end }}
{{- if .Values.tls.enabled }}
{{- if and (eq .Values.tls.source "secret") (not .Values.tls.existingSecret) }}
{{- fail "tls: source is secret, but tls.existingSecret is empty. Set it to a Secret with tls.crt, tls.key and ca.crt, or set tls.source to certManager or certManagerCsi. Nothing was changed." }}
{{- end }}
{{- if and (ne .Values.tls.source "secret") (not .Values.tls.certManager.issuerRef.name) }}
{{- fail (printf "tls: source is %s, but tls.certManager.issuerRef.name is empty. Set it to an issuer. Nothing was changed." .Values.tls.source) }}
{{- end }}
{{- if not (or .Values.tls.client .Values.tls.peer) }}
{{- fail "tls: enabled, but both tls.client and tls.peer are off. Turn on at least one, or set tls.enabled=false. Nothing was changed." }}
{{- end }}
{{- end }}
{{- if eq (int .Values.ports.http) (int .Values.ports.peer) }}
{{- fail (printf "ports: http and peer are both %d. Use different ports. Nothing was changed." (int .Values.ports.http)) }}
{{- end }}
{{- end -}}
