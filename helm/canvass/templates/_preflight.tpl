{{/*
The preflight's volumes, and its copy of the node's extra variables. Every Secret and ConfigMap is optional, because the
change that follows the preflight may create it.
*/}}
{{- define "canvass.preflightExtras" -}}
{{- $env := list }}
{{- $mayChangeHeap := not (empty .Values.extraEnvFrom) }}
{{- range deepCopy (default list .Values.extraEnv) }}
{{- if has .name (list "JAVA_TOOL_OPTIONS" "JDK_JAVA_OPTIONS" "_JAVA_OPTIONS") }}
{{- $mayChangeHeap = true }}
{{- else }}
{{- include "canvass.optional" (default dict .valueFrom) }}
{{- $env = append $env . }}
{{- end }}
{{- end }}
{{- $envFrom := deepCopy (default list .Values.extraEnvFrom) }}
{{- range $envFrom }}
{{- include "canvass.optional" . }}
{{- end }}

{{- $volumes := concat (include "canvass.toolVolumes" . | fromYamlArray) (include "canvass.settingsVolume" . | fromYamlArray) }}
{{- $mounts := append (include "canvass.toolMounts" . | fromYamlArray) (dict "name" "config" "mountPath" "/etc/canvass/config" "readOnly" true) }}
{{- /* Also while TLS is off, because the pods may still use it. */}}
{{- if and (ne (include "canvass.scheme" .) "https") (ne .Values.tls.source "certManagerCsi") (include "canvass.tlsSecret" .) }}
{{- $volumes = concat $volumes (include "canvass.tlsVolume" . | fromYamlArray) }}
{{- $mounts = append $mounts (dict "name" "tls" "mountPath" "/etc/canvass/tls" "readOnly" true) }}
{{- end }}
{{- range $volumes }}
{{- if and (eq .name "tls") .secret }}
{{- /* Not the nodes' private key. */}}
{{- $_ := set .secret "items" (list (dict "key" "ca.crt" "path" "ca.crt") (dict "key" "tls.crt" "path" "tls.crt")) }}
{{- end }}
{{- end }}

{{- /* These kinds of volumes can hold settings. Others may be attached to a node's host. */}}
{{- range $volume := deepCopy (default list .Values.extraVolumes) }}
{{- if pick $volume "configMap" "secret" "emptyDir" }}
{{- $volumes = append $volumes $volume }}
{{- range $.Values.extraVolumeMounts }}
{{- if eq .name $volume.name }}
{{- $mounts = append $mounts . }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- range $volumes }}
{{- include "canvass.optional" . }}
{{- end }}
{{- toYaml (dict "env" $env "envFrom" $envFrom "mayChangeHeap" $mayChangeHeap "volumes" $volumes "volumeMounts" $mounts) }}
{{- end -}}

{{- define "canvass.optional" -}}
{{- range pick . "configMap" "secret" "configMapRef" "secretRef" "configMapKeyRef" "secretKeyRef" }}
{{- $_ := set . "optional" true }}
{{- end }}
{{- end -}}
