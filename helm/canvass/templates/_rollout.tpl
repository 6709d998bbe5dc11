{{/* Not empty in the upgrade that gives once.KEY a new value. Takes the root context and the key. */}}
{{- define "canvass.once" -}}
{{- $root := .root }}
{{- $name := include "canvass.fullname" $root }}
{{- $used := get (default dict (lookup "v1" "ConfigMap" $root.Release.Namespace $name).data) (print "once." .key) }}
{{- with get (default dict $root.Values.once) .key }}
{{- if ne (include "canvass.scalar" .) $used }}true{{ end }}
{{- end }}
{{- end -}}

{{/* Not empty if Kubernetes replaces no pod by itself. */}}
{{- define "canvass.onDelete" -}}
{{- if or (.Values.maintenance).enabled (eq (toString .Values.updateStrategy.type) "OnDelete") (include "canvass.once" (dict "root" . "key" "onDelete")) }}true{{ end -}}
{{- end -}}

{{/* The lowest number of a pod that Kubernetes replaces by itself. */}}
{{- define "canvass.partition" -}}
{{- if include "canvass.onDelete" . }}{{ .Values.replicas }}
{{- else if include "canvass.once" (dict "root" . "key" "canary") }}{{ max (sub .Values.replicas 1) .Values.updateStrategy.partition }}
{{- else }}{{ .Values.updateStrategy.partition }}
{{- end }}
{{- end -}}

{{/* The revision of each pod that is ready, by its number. Takes the root context and the number of pods. */}}
{{- define "canvass.readyPods" -}}
{{- $root := .root }}
{{- range $i := until (int .replicas) }}
{{- $name := printf "%s-%d" (include "canvass.fullname" $root) $i }}
{{- $pod := lookup "v1" "Pod" $root.Release.Namespace $name }}
{{- range ($pod.status).conditions }}
{{- if and (eq .type "Ready") (eq .status "True") }}
"{{ $i }}": {{ dig "metadata" "annotations" "canvass.io/revision" "" $pod | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "canvass.mayRepair" -}}
{{- if and .Values.serviceAccount.create (ne (toString .Values.preflight.repair) "false") }}true{{ end -}}
{{- end -}}

{{/* Not empty if Kubernetes would replace a ready pod before a pod that is not ready. */}}
{{- define "canvass.needsRepair" -}}
{{- $name := include "canvass.fullname" . }}
{{- $nodes := lookup "apps/v1" "StatefulSet" $.Release.Namespace $name }}
{{- $replicas := min .Values.replicas (int ($nodes.spec).replicas) }}
{{- if lt (int ($nodes.status).readyReplicas) (int ($nodes.spec).replicas) }}
{{- $ready := include "canvass.readyPods" (dict "root" . "replicas" $replicas) | fromYaml }}
{{- $broken := false }}
{{- range $i := untilStep (int (include "canvass.partition" .)) (int $replicas) 1 }}
{{- if not (hasKey $ready (toString $i)) }}
{{- $broken = true }}
{{- else if and $broken (ne (get $ready (toString $i)) (include "canvass.revision" $)) }}true
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
Refuses a new pod template while a reused value still holds back the previous one. A correction passes: a pod is not
ready, or the change returns to what the first pod runs.
*/}}
{{- define "canvass.checkHeldBack" -}}
{{- $root := .root }}
{{- $strategy := $root.Values.updateStrategy }}
{{- $live := .live.spec.updateStrategy }}
{{- $value := "" }}
{{- $end := "" }}
{{- if eq (toString $strategy.type) "OnDelete" }}
{{- if eq $live.type "OnDelete" }}{{ $value = "type=OnDelete" }}{{ $end = "type=RollingUpdate" }}{{ end }}
{{- else if and $strategy.partition (eq (int $strategy.partition) (int ($live.rollingUpdate).partition)) }}
{{- $value = printf "partition=%d" (int $strategy.partition) }}{{ $end = "partition=0" }}
{{- end }}
{{- $revision := include "canvass.revision" $root }}
{{- $replicas := int .live.spec.replicas }}
{{- $maintenance := or ($root.Values.maintenance).enabled (hasKey .live.spec.template.metadata.labels "canvass.io/maintenance") }}
{{- $changes := ne $revision (dig "spec" "template" "metadata" "annotations" "canvass.io/revision" "" .live) }}
{{- if and $value $changes (not $strategy.permanent) (not $maintenance) (lt (int (.live.status).updatedReplicas) $replicas) }}
{{- $ready := include "canvass.readyPods" (dict "root" $root "replicas" $replicas) | fromYaml }}
{{- if and (eq (len $ready) $replicas) (ne (get $ready "0") $revision) }}
{{- fail (printf "updateStrategy.%s still holds back the previous change, and would hold back this one. Add --set updateStrategy.%s, and for a canary also --set once.canary=$(date +%%s). If you want to keep the value, set updateStrategy.permanent=true. Nothing was changed." $value $end) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The first revision whose rollback runs the preflight, and the replicas before it. */}}
{{- define "canvass.checkedSince" -}}
{{- $name := include "canvass.fullname" . }}
{{- $data := default dict (lookup "v1" "ConfigMap" $.Release.Namespace $name).data }}
{{- $nodes := lookup "apps/v1" "StatefulSet" $.Release.Namespace $name -}}
checkedSince: {{ default .Release.Revision $data.checkedSince | toString | quote }}
replicasBefore: {{ coalesce $data.replicasBefore ($nodes.spec).replicas .Values.replicas | toString | quote }}
{{- end -}}

{{/*
The Secrets and states of the revisions that a rollback must not reach. A revision of an earlier chart has no preflight
for rollbacks. It is unsafe if it failed, perhaps because of its replicas, or if the cluster has grown since. Templates
cannot read a revision, so a cluster above its initial size counts as grown since all revisions but the deployed one.
*/}}
{{- define "canvass.unsafeRevisions" -}}
{{- $checked := include "canvass.checkedSince" . | fromYaml }}
{{- $since := int $checked.checkedSince }}
{{- $grown := gt (int .Values.replicas) (int $checked.replicasBefore) }}
{{- $grownBefore := gt (int $checked.replicasBefore) (int .Values.bootstrapReplicas) }}
{{- if and (gt $since 1) (or $grown (eq $since (int .Release.Revision))) }}
{{- range get (lookup "v1" "Secret" $.Release.Namespace "") "items" | default list }}
{{- $labels := default dict .metadata.labels }}
{{- $unsafe := or $grown (eq (get $labels "status") "failed") (and $grownBefore (ne (get $labels "status") "deployed")) }}
{{- if and (eq .type "helm.sh/release.v1") (eq (get $labels "name") $.Release.Name) (lt (int $labels.version) $since) $unsafe }}
{{ .metadata.name }}: {{ $labels.status }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
