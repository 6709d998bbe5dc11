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
{{- $volumes = concat $volumes (include "canvass.backupVolume" . | fromYamlArray) }}
{{- $mounts = concat $mounts (include "canvass.backupMount" . | fromYamlArray) }}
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
{{- if include "canvass.mayRepair" . }}
{{- $volumes = append $volumes (include "canvass.repairVolume" . | fromYaml) }}
{{- $mounts = append $mounts (dict "name" "canvass-repair" "mountPath" "/etc/canvass/repair" "readOnly" true) }}
{{- end }}
{{- $absent := list "/data" "/etc/canvass" }}
{{- range .Values.extraVolumeMounts }}
{{- $absent = append $absent .mountPath }}
{{- end }}
{{- toYaml (dict "absent" $absent "env" $env "envFrom" $envFrom "mayChangeHeap" $mayChangeHeap "volumes" $volumes "volumeMounts" $mounts) }}
{{- end -}}

{{- define "canvass.preflightEnv" -}}
# The environment of the first pod.
- name: KV_NODE_ID
  value: {{ include "canvass.fullname" . }}-0
- name: KV_CLUSTER_VOTERS
  value: {{ include "canvass.voters" . | quote }}
{{- include "canvass.nodeEnv" . | nindent 0 }}
{{- with (include "canvass.preflightExtras" . | fromYaml).env }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end -}}

{{/*
The hook events of each check, by the suffix of its Job. A rollback runs the hook of the revision that it returns to,
however that revision was installed. Fewer replicas are always checked, because preflight.enabled=false may be left from
a repair. Argo CD renders without a cluster, so there a Job has to compare the replicas.
*/}}
{{- define "canvass.preflightEvents" -}}
{{- $name := include "canvass.fullname" . }}
{{- $nodes := lookup "apps/v1" "StatefulSet" $.Release.Namespace $name }}
{{- if or .Values.preflight.enabled (lt (int .Values.replicas) (int ($nodes.spec).replicas)) }}
preflight: pre-install,pre-upgrade,pre-rollback
{{- else }}
preflight: pre-rollback
{{- if not $nodes }}
scale-check: pre-upgrade
{{- end }}
{{- end }}
{{- end -}}

{{/* The chart creates the nodes' account only after the preflight. */}}
{{- define "canvass.preflightAccount" -}}
{{- if include "canvass.mayRepair" . }}{{ include "canvass.fullname" . }}-preflight
{{- else if .Values.preflight.serviceAccountName }}{{ .Values.preflight.serviceAccountName }}
{{- else if .Values.serviceAccount.create }}default
{{- else }}{{ include "canvass.serviceAccountName" . }}
{{- end }}
{{- end -}}

{{- define "canvass.preflightAnnotations" -}}
{{ include "canvass.settingsAnnotation" . }}
{{- if include "canvass.mayRepair" . }}
canvass.io/url: https://kubernetes.default.svc
canvass.io/seconds: {{ .Values.preflight.deadlineSeconds | toString | quote }}
canvass.io/template: {{ include "canvass.podTemplate" . | fromYaml | toJson | quote }}
{{- end }}
{{- end -}}

{{/* The first sources of a folder with which kvctl reaches Kubernetes. More items of the downward API may follow. */}}
{{- define "canvass.kubernetesSources" -}}
projected:
  sources:
    - serviceAccountToken: {path: token}
    - configMap: {name: kube-root-ca.crt, optional: true, items: [{key: ca.crt, path: ca.crt}]}
    - downwardAPI:
        items:
          - {path: namespace, fieldRef: {fieldPath: metadata.namespace}}
          - {path: url, fieldRef: {fieldPath: "metadata.annotations['canvass.io/url']"}}
{{- end -}}

{{/* The folder of kvctl preflight --repair. */}}
{{- define "canvass.repairVolume" -}}
name: canvass-repair
{{ include "canvass.kubernetesSources" . }}
          - {path: job, fieldRef: {fieldPath: "metadata.labels['job-name']"}}
          - {path: seconds, fieldRef: {fieldPath: "metadata.annotations['canvass.io/seconds']"}}
          - {path: template, fieldRef: {fieldPath: "metadata.annotations['canvass.io/template']"}}
{{- end -}}

{{/* The metadata of the preflight's account and role. Takes the root context and the hook's events. */}}
{{- define "canvass.preflightRights" -}}
metadata:
  name: {{ include "canvass.fullname" .root }}-preflight
  namespace: {{ .root.Release.Namespace }}
  labels:
    {{- include "canvass.labels" .root | nindent 4 }}
  annotations:
    helm.sh/hook: {{ .events }}
    helm.sh/hook-weight: "-6"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}

{{- define "canvass.optional" -}}
{{- range pick . "configMap" "secret" "configMapRef" "secretRef" "configMapKeyRef" "secretKeyRef" }}
{{- $_ := set . "optional" true }}
{{- end }}
{{- end -}}
