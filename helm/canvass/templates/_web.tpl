{{/*
Where Spring Boot's settings put the API and the actuator, as YAML. The chart sees them in config, and in the plain
values of extraEnv. Names are compared without their separators, because each has several spellings.
*/}}
{{- define "canvass.web" -}}
{{- $config := dict }}
{{- include "canvass.flatten" (dict "from" .Values.config "into" $config "prefix" "") }}
{{- $all := dict }}
{{- range $name, $value := $config }}
{{- $_ := set $all (regexReplaceAll "[._-]" (lower $name) "") (trim $value) }}
{{- end }}
{{- range .Values.extraEnv }}
{{- if hasKey . "value" }}
{{- $_ := set $all (regexReplaceAll "[._-]" (lower .name) "") (trim .value) }}
{{- end }}
{{- end }}

{{- $context := get $all "serverservletcontextpath" | trimSuffix "/" }}
{{- if not (regexMatch "^(/[A-Za-z0-9._~-]+)*$" $context) }}
{{- fail (printf "server.servlet.context-path is %q. Use a plain path such as /kv. Nothing was changed." $context) }}
{{- end }}
{{- $port := get $all "managementserverport" }}
{{- $own := and (gt (atoi $port) 0) (ne (atoi $port) (int .Values.ports.http)) }}
{{- $scheme := include "canvass.scheme" . }}
{{- if and $own (regexMatch "(^| )managementserverssl" (keys $all | join " ")) }}
{{- $off := has (get $all "managementserversslenabled" | lower) (list "false" "off" "no" "0") }}
{{- $scheme = ternary "http" "https" $off }}
{{- end }}
{{- $root := ternary (get $all "managementserverbasepath") $context $own }}
{{- $base := dig "managementendpointswebbasepath" "actuator" $all }}
{{- $metrics := dig "managementendpointswebpathmappingprometheus" "prometheus" $all }}
contextPath: {{ $context | quote }}
managementPort: {{ ternary $port "" $own | quote }}
metricsScheme: {{ $scheme }}
metricsPath: {{ printf "/%s/%s/%s" $root $base $metrics | clean | quote }}

{{- /* The setting that breaks the probes, and the one that breaks scraping. */}}
{{- if get $all "springmvcservletpath" | trimSuffix "/" }}
noProbes: spring.mvc.servlet.path
{{- else }}
noProbes: {{ include "canvass.hiddenBy" (dict "all" $all "id" "health") | quote }}
{{- end }}
{{- if and $port (le (atoi $port) 0) }}
noMetrics: management.server.port
{{- else if and $own (regexMatch "^(127[.]|localhost$|::1$)" (get $all "managementserveraddress")) }}
noMetrics: management.server.address
{{- else }}
noMetrics: {{ include "canvass.hiddenBy" (dict "all" $all "id" "prometheus") | quote }}
{{- end }}
{{- end -}}

{{/* The setting that hides an actuator endpoint, if any. Takes all settings and the endpoint's ID. */}}
{{- define "canvass.hiddenBy" -}}
{{- $listed := printf "(?i)(^|,) *(%s|[*]) *(,|$)" .id }}
{{- $included := dig "managementendpointswebexposureinclude" "*" .all | default "health" }}
{{- $access := dig (printf "managementendpoint%saccess" .id) (get .all "managementendpointsaccessdefault") .all }}
{{- if not (or (regexMatch $listed $included) (contains "$" $included)) -}}
management.endpoints.web.exposure.include
{{- else if regexMatch $listed (get .all "managementendpointswebexposureexclude") -}}
management.endpoints.web.exposure.exclude
{{- else if and (eq (lower $access) "none") (not (hasKey .all (printf "managementendpoint%senabled" .id))) -}}
management.endpoint.{{ .id }}.access or its default
{{- end }}
{{- end -}}

{{- define "canvass.contextPath" -}}
{{- (include "canvass.web" . | fromYaml).contextPath -}}
{{- end -}}

{{/* Empty if the actuator shares the HTTP port. */}}
{{- define "canvass.managementPort" -}}
{{- (include "canvass.web" . | fromYaml).managementPort -}}
{{- end -}}

{{- define "canvass.checkWeb" -}}
{{- $web := include "canvass.web" . | fromYaml }}
{{- /* A variable from extraEnvFrom may overrule the setting, so the notes only warn then. */}}
{{- if and $web.noProbes (not .Values.extraEnvFrom) }}
{{- fail (print $web.noProbes " takes away /livez and /readyz, so no pod would become ready."
  " Keep the endpoint health. Nothing was changed.") }}
{{- end }}
{{- with $web.managementPort }}
{{- $taken := list (toString $.Values.ports.peer) (include "canvass.etcdPort" $)
  (include "canvass.etcdMetricsPort" $) }}
{{- if or (has . $taken) (gt (atoi .) 65535) }}
{{- fail (printf "management.server.port is %s. Use a free port of the pod, up to 65535. Nothing was changed." .) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Not empty if the name of a setting or variable is a spelling of kv.security.trusted-origins, or of one of its items. */}}
{{- define "canvass.isTrustedOrigins" -}}
{{- if hasPrefix "kvsecuritytrustedorigins" (regexReplaceAll "[._-]" (lower .) "") }}true{{ end -}}
{{- end -}}

{{/* Without authentication, a node serves only the host names that it knows. The origins in config follow the chart's. */}}
{{- define "canvass.trustedOrigins" -}}
{{- $scheme := include "canvass.scheme" . }}
{{- $name := include "canvass.fullname" . }}
{{- $pod := print "${kv.node.id}." (include "canvass.headless" .) }}
{{- $hosts := prepend (default list .Values.tls.certManager.extraDnsNames) $pod }}
{{- $ns := .Release.Namespace }}
{{- range list $name (print $name "-local") (include "canvass.headless" .) $pod }}
{{- $hosts = concat $hosts (list (print . "." $ns) (print . "." $ns ".svc") (print . "." $ns ".svc." $.Values.clusterDomain)) }}
{{- end }}
{{- $origins := list }}
{{- range $hosts }}
{{- /* No page has the port 0, so these origins allow the name and no write from another site. */}}
{{- if not (contains "*" .) }}{{ $origins = append $origins (printf "%s://%s:0" $scheme .) }}{{ end }}
{{- end }}
{{- $config := dict }}
{{- include "canvass.flatten" (dict "from" .Values.config "into" $config "prefix" "") }}
{{- $own := list }}
{{- range $name, $value := $config }}
{{- if and $value (include "canvass.isTrustedOrigins" $name) }}{{ $own = append $own $value }}{{ end }}
{{- end }}
{{- if (.Values.ingress).enabled }}
{{- range .Values.ingress.hosts }}
{{- if not (contains "*" .host) }}{{ $origins = append $origins (printf "%s://%s" (ternary "http" "https" (empty $.Values.ingress.tls)) .host) }}
{{- else if and (not $own) (eq $scheme "http") }}
{{- fail (printf "ingress.hosts: nodes without authentication would refuse the names under %s. List their URLs in kv.security.trusted-origins in config. Nothing was changed." .host) }}
{{- end }}
{{- end }}
{{- end }}
{{- range .Values.extraEnv }}
{{- if include "canvass.isTrustedOrigins" .name }}
{{- fail (printf "extraEnv: %s would replace the names of the chart's Services, which the nodes would then refuse. Move its value to kv.security.trusted-origins in config. Nothing was changed." .name) }}
{{- end }}
{{- end }}
{{- join "," (concat $origins $own) }}
{{- end -}}
