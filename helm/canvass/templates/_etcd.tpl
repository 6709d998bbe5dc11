{{/* The etcd API's port in the pod; empty if the API is off. With --reuse-values, a release may lack the defaults. */}}
{{- define "canvass.etcdPort" -}}
{{- if (.Values.etcd).enabled }}{{ default 2379 .Values.etcd.port | int }}{{ end -}}
{{- end -}}

{{- define "canvass.etcdMetricsPort" -}}
{{- if and (.Values.etcd).enabled (.Values.etcd).metricsPort }}{{ int .Values.etcd.metricsPort }}{{ end -}}
{{- end -}}

{{- define "canvass.etcdServicePort" -}}
{{- default 2379 .Values.etcd.servicePort | int -}}
{{- end -}}

{{/* The URL of a pod's etcd API. Takes the root context and the pod's name. */}}
{{- define "canvass.etcdUrl" -}}
{{- $root := .root -}}
{{- printf "%s://%s.%s:%s" (include "canvass.scheme" $root) .pod (include "canvass.podDomain" $root) (include "canvass.etcdPort" $root) -}}
{{- end -}}

{{- define "canvass.checkEtcd" -}}
{{- with include "canvass.etcdMetricsPort" . }}
{{- if has (int .) (list (int $.Values.ports.http) (int $.Values.ports.peer) (include "canvass.etcdPort" $ | int)) }}
{{- fail (printf "etcd.metricsPort and another port of the pod are both %s. Use different ports. Nothing was changed." .) }}
{{- end }}
{{- end }}
{{- with include "canvass.etcdPort" . }}
{{- range $name, $port := $.Values.ports }}
{{- if eq (int $port) (include "canvass.etcdPort" $ | int) }}
{{- fail (printf "etcd.port and ports.%s are both %d. Use different ports. Nothing was changed." $name (int $port)) }}
{{- end }}
{{- end }}
{{- if eq (int $.Values.service.port) (include "canvass.etcdServicePort" $ | int) }}
{{- fail (printf "etcd.servicePort and service.port are both %d. Use different ports. Nothing was changed." (int $.Values.service.port)) }}
{{- end }}
{{- if and $.Values.etcd.nodePort (eq (int $.Values.etcd.nodePort) (int $.Values.service.nodePort)) }}
{{- fail (printf "etcd.nodePort and service.nodePort are both %d. Use different ports. Nothing was changed." (int $.Values.etcd.nodePort)) }}
{{- end }}
{{- end }}
{{- end -}}
