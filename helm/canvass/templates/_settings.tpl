{{/* Helm reads 1000000 as a float, and prints it as 1e+06. */}}
{{- define "canvass.scalar" -}}
{{- if and (kindIs "float64" .) (eq (float64 .) (floor .)) -}}
{{- printf "%d" (int64 .) -}}
{{- else -}}
{{- toString . -}}
{{- end -}}
{{- end -}}

{{/* Not empty if the console is on. With --reuse-values, a release may lack the default. */}}
{{- define "canvass.console" -}}
{{- if ne (toString (.Values.console).enabled) "false" }}on{{ end -}}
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
{{- end }}
{{- include "canvass.peerSettings" . }}
{{- /* Only if it is off, because a change of the settings restarts every pod. */}}
{{- if not (include "canvass.console" .) }}
kv.console.enabled: "false"
{{- end }}
{{- if (.Values.auth.serviceAccounts).enabled }}
{{- if .Values.auth.insecure }}
{{- fail "auth.serviceAccounts has no effect with auth.insecure=true. Turn one of them off. Nothing was changed." }}
{{- end }}
{{- $issuer := "kv.security.issuers.kubernetes" }}
{{ $issuer }}.url: "https://kubernetes.default.svc"
{{ $issuer }}.audience: {{ default "canvass" .Values.auth.serviceAccounts.audience | quote }}
{{ $issuer }}.ca-file: "/etc/canvass/kubernetes/ca.crt"
{{ $issuer }}.kubernetes-token-file: "/etc/canvass/kubernetes/token"
{{- end }}
{{- if .Values.auth.insecure }}
kv.security.insecure: "true"
kv.security.trusted-origins: {{ include "canvass.trustedOrigins" . | quote }}
{{- else }}
kv.security.authentication: "true"
{{- if .Values.auth.adminToken.existingSecret }}
kv.security.admin-token-file: "/etc/canvass/admin/token"
{{- end }}
{{- end }}
{{- end -}}

{{/* Copies .from into .into under full names, because --set config.kv.raft.x=1 makes nested maps. */}}
{{- define "canvass.flatten" -}}
{{- range $key, $value := .from }}
{{- $name := print $.prefix $key }}
{{- if kindIs "map" $value }}
{{- include "canvass.flatten" (dict "from" $value "into" $.into "prefix" (print $name ".")) }}
{{- else if not (kindIs "invalid" $value) }}
{{- $text := include "canvass.scalar" $value }}
{{- if and (hasKey $.into $name) (ne (get $.into $name) $text) }}
{{- fail (printf "config: %s is set twice, as nested keys and as one key. Set only the one key: --set 'config.%s=VALUE'. Nothing was changed." $name (replace "." "\\." $name)) }}
{{- end }}
{{- $_ := set $.into $name $text }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "canvass.config" -}}
{{- $settings := dict }}
{{- include "canvass.flatten" (dict "from" .Values.config "into" $settings "prefix" "") }}
{{- range $name, $value := $settings }}
{{- if not (regexMatch "^[a-z][a-z0-9-]*(\\.[A-Za-z0-9_\\[\\]-]+)+$" $name) }}
{{- fail (printf "config: %s is not the full name of a setting. Use a name such as kv.raft.election-timeout. Nothing was changed." $name) }}
{{- end }}
{{- $portLimit := regexMatch "^server[.]ssl[.](enabled-?[pP]rotocols|ciphers)" $name }}
{{- $bundleLimit := hasPrefix "spring.ssl.bundle.pem.canvass.options." $name }}
{{- if or (and $portLimit (ne (include "canvass.scheme" $) "https")) (and $bundleLimit (not $.Values.tls.enabled)) }}
{{- $needed := ternary "tls.enabled and tls.client" "tls.enabled" $portLimit }}
{{- fail (printf "config: %s needs %s. Nothing was changed." $name $needed) }}
{{- end }}
{{- range $own := list "kv.node." "kv.data-dir" "kv.cluster.voters" "kv.peer.advertise" "kv.peer.port" "kv.peer.host" "kv.peer.insecure" "kv.peer.tls." "kv.console.enabled" "kv.etcd.port" "kv.etcd.metrics-port" "kv.etcd.url" "server.port" "server.ssl." "server.address" "spring.ssl.bundle.pem.canvass." "spring.ssl.bundle.pem.canvass-peers.keystore." "spring.ssl.bundle.pem.canvass-peers.truststore." "kv.security.insecure" "kv.security.authentication" "kv.security.admin-token-file" }}
{{- if and (hasPrefix $own $name) (not $portLimit) (not $bundleLimit) }}
{{- fail (printf "config: %s is set by the chart itself. Remove it from config and use the matching value ('helm show readme' lists them). Nothing was changed." $name) }}
{{- end }}
{{- end }}
{{- if and ($.Values.auth.serviceAccounts).enabled (hasPrefix "kv.security.issuers.kubernetes." $name) }}
{{- fail (printf "config: auth.serviceAccounts sets up the issuer of %s. Remove it. Nothing was changed." $name) }}
{{- end }}
{{- if not (and $.Values.auth.insecure (include "canvass.isTrustedOrigins" $name)) }}
{{ $name | quote }}: {{ $value | quote }}
{{- end }}
{{- end }}
{{- end -}}

{{/* A node's application.yaml. Settings that differ between pods are in the environment. */}}
{{- define "canvass.settings" -}}
{{ include "canvass.ownSettings" . }}
{{- include "canvass.config" . }}
{{- end -}}

{{/* The settings are part of the pod, so a pod of an earlier revision restarts with the settings of that revision. */}}
{{- define "canvass.settingsAnnotation" -}}
canvass.io/application.yaml: |
  {{- include "canvass.settings" . | nindent 2 }}
{{- end -}}

{{- define "canvass.settingsVolume" -}}
- name: config
  downwardAPI:
    items:
      - path: application.yaml
        fieldRef:
          fieldPath: metadata.annotations['canvass.io/application.yaml']
{{- end -}}
