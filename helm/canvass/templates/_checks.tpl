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
{{- include "canvass.checkEtcd" . }}
{{- include "canvass.checkWeb" . }}
{{- include "canvass.checkBackup" . }}
{{- $name := include "canvass.fullname" . }}
{{- if not (regexMatch "^[a-z][-a-z0-9]*$" $name) }}
{{- fail (printf "fullnameOverride: %s cannot be the name of a Service. Set fullnameOverride to a name that begins with a letter and has no dot. Nothing was changed." $name) }}
{{- end }}
{{- range $value, $labels := dict "commonLabels" .Values.commonLabels "podLabels" .Values.podLabels "jobs.podLabels" (.Values.jobs).podLabels }}
{{- range list "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" }}
{{- if hasKey (default dict $labels) . }}
{{- fail (printf "%s: the chart selects its pods by %s. Remove that label. Nothing was changed." $value .) }}
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.resources }}
{{- if and (.requests).memory (.limits).memory }}
{{- if gt (include "canvass.bytes" .requests.memory | int64) (include "canvass.bytes" .limits.memory | int64) }}
{{- fail (printf "resources.requests.memory is %v, which is above resources.limits.memory, %v. Set both to the same size. Nothing was changed." .requests.memory .limits.memory) }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Checks the values against the installed release. Without access to a cluster, lookup finds nothing and all checks pass. */}}
{{- define "canvass.checkChange" -}}
{{- $name := include "canvass.fullname" . }}
{{- $selector := include "canvass.nodeLabels" . | fromYaml }}
{{- range get (lookup "apps/v1" "StatefulSet" $.Release.Namespace "") "items" | default list }}
{{- $labels := default dict .metadata.labels }}
{{- if and (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (regexMatch (printf "^%s-[0-9]" $.Chart.Name) (get $labels "helm.sh/chart")) }}
{{- if or (ne .metadata.name $name) (ne (toJson .spec.selector.matchLabels) (toJson $selector)) }}
{{- fail (printf "nameOverride and fullnameOverride cannot change, because the nodes of %s and their disks are named after them. Restore the earlier values. Nothing was changed." .metadata.name) }}
{{- end }}
{{- include "canvass.checkDisks" (dict "root" $ "live" (first .spec.volumeClaimTemplates)) }}
{{- include "canvass.checkHeldBack" (dict "root" $ "live" .) }}
{{- include "canvass.checkPeers" (dict "root" $ "live" .) }}
{{- end }}
{{- end }}
{{- if and (.Values.backup).enabled (not .Values.backup.existingClaim) }}
{{- with lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (print $name "-backup") }}
{{- $backup := $.Values.backup }}
{{- if lt (include "canvass.bytes" $backup.size | int64) (include "canvass.bytes" .spec.resources.requests.storage | int64) }}
{{- fail (printf "backup.size is %s, but a volume cannot shrink. Set it to at least %s. Nothing was changed." $backup.size .spec.resources.requests.storage) }}
{{- end }}
{{- if and (kindIs "string" $backup.storageClass) (ne $backup.storageClass (toString .spec.storageClassName)) }}
{{- fail (printf "backup.storageClass cannot change for the claim %s. Restore the earlier value, or name another claim in backup.existingClaim. Nothing was changed." .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Kubernetes does not let a StatefulSet's claim template change. */}}
{{- define "canvass.checkDisks" -}}
{{- $new := .root.Values.persistence }}
{{- $name := include "canvass.fullname" .root }}
{{- $namespace := .root.Release.Namespace }}
{{- $size := .live.spec.resources.requests.storage }}
{{- $growth := sub (include "canvass.bytes" $new.size | int64) (include "canvass.bytes" $size | int64) }}
{{- $orphan := printf "kubectl delete statefulset %s -n %s --cascade=orphan --timeout=2m" $name $namespace }}
{{- if lt $growth 0 }}
{{- fail (printf "persistence.size is %s, but disks cannot shrink. Set it to %s. Nothing was changed." $new.size $size) }}
{{- else if gt $growth 0 }}
{{- fail (printf "persistence.size is %s, but the disks have %s. Grow them first with these commands, which restart no pod, then repeat the upgrade:\n\n  kubectl get pvc -n %s -l app.kubernetes.io/instance=%s,app.kubernetes.io/component=node -o name | xargs kubectl patch -n %s -p '{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"%s\"}}}}'\n  %s\n\nNothing was changed." $new.size $size $namespace .root.Release.Name $namespace $new.size $orphan) }}
{{- end }}
{{- range $value, $pair := dict "storageClass" (list $new.storageClass .live.spec.storageClassName) "accessModes" (list $new.accessModes .live.spec.accessModes) "annotations" (list (default dict $new.annotations) (default dict .live.metadata.annotations)) }}
{{- if ne (toJson (first $pair)) (toJson (last $pair)) }}
{{- fail (printf "persistence.%s cannot change for existing disks. Set it to %s. To change it for future disks only, run this command, which restarts no pod, then repeat the upgrade:\n\n  %s\n\nNothing was changed." $value (toJson (last $pair)) $orphan) }}
{{- end }}
{{- end }}
{{- end -}}
