{{/* The environment that a node shares with the preflight. It follows KV_NODE_ID, which is the pod's name. */}}
{{- define "canvass.nodeEnv" -}}
{{- $host := printf "$(KV_NODE_ID).%s" (include "canvass.podDomain" .) -}}
{{- $path := include "canvass.contextPath" . -}}
- name: KV_NODE_URL
  value: {{ printf "%s://%s:%d%s" (include "canvass.scheme" .) $host (int .Values.ports.http) $path | quote }}
- name: KV_PEER_ADVERTISE
  value: {{ printf "%s:%d" $host (int .Values.ports.peer) | quote }}
# A subdirectory, because the volume may contain lost+found and a restore needs an empty directory.
- name: KV_DATADIR
  value: /data/node
- name: SERVER_PORT
  value: {{ .Values.ports.http | toString | quote }}
{{- with include "canvass.etcdPort" . }}
- name: KV_ETCD_PORT
  value: {{ . | quote }}
- name: KV_ETCD_URL
  value: {{ default (include "canvass.etcdUrl" (dict "root" $ "pod" "$(KV_NODE_ID)")) $.Values.etcd.url | quote }}
{{- end }}
{{- with include "canvass.etcdMetricsPort" . }}
- name: KV_ETCD_METRICS_PORT
  value: {{ . | quote }}
{{- end }}
{{- include "canvass.backupEnv" . }}
# For kubectl exec POD -- kvctl.
- name: KVCTL_URL
  value: $(KV_NODE_URL)
{{- include "canvass.toolEnv" . }}
- name: SPRING_CONFIG_ADDITIONALLOCATION
  value: file:/etc/canvass/config/
{{- with .Values.memory.total }}
- name: KV_MEMORY_TOTAL
  value: {{ . | quote }}
{{- end }}
{{- end -}}

{{/*
Takes a container's variables as YAML, and keeps the last of each name, because Helm 4 refuses duplicates. An earlier
one that other values refer to stays under another name.
*/}}
{{- define "canvass.uniqueEnv" -}}
{{- $all := fromYamlArray . }}
{{- $last := dict }}
{{- range $i, $variable := $all }}
{{- $_ := set $last $variable.name $i }}
{{- end }}
{{- $kept := list }}
{{- $names := dict }}
{{- range $i, $variable := $all }}
{{- if $variable.value }}
{{- range $old, $new := $names }}
{{- $_ := set $variable "value" (replace (printf "$(%s)" $old) (printf "$(%s)" $new) $variable.value) }}
{{- end }}
{{- end }}
{{- if eq $i (get $last $variable.name) }}
{{- $_ := unset $names $variable.name }}
{{- $kept = append $kept $variable }}
{{- else if contains (printf "$(%s)" $variable.name) $ }}
{{- $_ := set $names $variable.name (printf "REPLACED_%d_%s" $i $variable.name) }}
{{- $kept = append $kept (set $variable "name" (get $names $variable.name)) }}
{{- end }}
{{- end }}
{{- ternary . (toYaml $kept) (eq (len $last) (len $all)) }}
{{- end -}}

{{/* Spreads the pods across hosts and zones. */}}
{{- define "canvass.placement" -}}
{{- if .Values.affinity }}
affinity:
  {{- toYaml .Values.affinity | nindent 2 }}
{{- else if eq .Values.antiAffinity "required" }}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels:
            {{- include "canvass.nodeLabels" . | nindent 12 }}
{{- else if eq .Values.antiAffinity "preferred" }}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "canvass.nodeLabels" . | nindent 14 }}
{{- end }}
{{- $byHost := and (eq .Values.antiAffinity "spread") (not .Values.affinity) }}
{{- if or $byHost .Values.topologySpread.enabled }}
topologySpreadConstraints:
{{- end }}
{{- if $byHost }}
  # Spread the pods evenly across hosts. Drained and tainted hosts are ignored.
  - topologyKey: kubernetes.io/hostname
    maxSkew: 1
    whenUnsatisfiable: DoNotSchedule
    nodeTaintsPolicy: Honor
    labelSelector:
      matchLabels:
        {{- include "canvass.nodeLabels" . | nindent 8 }}
{{- end }}
{{- with .Values.topologySpread }}
{{- if .enabled }}
  - topologyKey: {{ .topologyKey }}
    maxSkew: {{ .maxSkew }}
    whenUnsatisfiable: {{ .whenUnsatisfiable }}
    labelSelector:
      matchLabels:
        {{- include "canvass.nodeLabels" $ | nindent 8 }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "canvass.tlsSecret" -}}
{{- if eq .Values.tls.source "secret" -}}
{{- .Values.tls.existingSecret -}}
{{- else -}}
{{- include "canvass.fullname" . }}-tls
{{- end -}}
{{- end -}}

{{- define "canvass.tlsVolume" -}}
- name: tls
{{- if eq .Values.tls.source "certManagerCsi" }}
  csi:
    driver: csi.cert-manager.io
    readOnly: true
    volumeAttributes:
      {{- $issuer := .Values.tls.certManager.issuerRef }}
      {{- $host := printf "${POD_NAME}.%s" (include "canvass.podDomain" .) }}
      csi.cert-manager.io/issuer-name: {{ $issuer.name }}
      csi.cert-manager.io/issuer-kind: {{ $issuer.kind }}
      csi.cert-manager.io/issuer-group: {{ $issuer.group }}
      csi.cert-manager.io/dns-names: {{ printf "%s,%s" $host (join "," (include "canvass.serviceNames" . | fromYamlArray)) | quote }}
      csi.cert-manager.io/duration: {{ .Values.tls.certManager.duration }}
      csi.cert-manager.io/renew-before: {{ .Values.tls.certManager.renewBefore }}
      csi.cert-manager.io/key-usages: digital signature,key encipherment,server auth,client auth
      {{- /* Otherwise the files belong to group 0, which a user that OpenShift assigns is in. */}}
      {{- $context := include "canvass.podSecurityContext" . | fromYaml }}
      {{- with default $context.runAsGroup $context.fsGroup }}
      csi.cert-manager.io/fs-group: {{ include "canvass.scalar" . | quote }}
      {{- end }}
{{- else }}
  secret:
    secretName: {{ include "canvass.tlsSecret" . }}
    defaultMode: 0440
{{- end }}
{{- end -}}

{{/* The DNS names of the client Services. */}}
{{- define "canvass.serviceNames" -}}
{{- $name := include "canvass.fullname" . -}}
- {{ printf "%s.%s.svc.%s" $name .Release.Namespace .Values.clusterDomain }}
- {{ printf "%s.%s.svc" $name .Release.Namespace }}
- {{ printf "%s.%s" $name .Release.Namespace }}
- {{ $name }}
{{- if (.Values.service.localReads).enabled }}
- {{ printf "%s-local.%s.svc.%s" $name .Release.Namespace .Values.clusterDomain }}
- {{ printf "%s-local.%s.svc" $name .Release.Namespace }}
- {{ printf "%s-local.%s" $name .Release.Namespace }}
- {{ $name }}-local
{{- end }}
{{- range .Values.tls.certManager.extraDnsNames }}
- {{ . | quote }}
{{- end }}
{{- end -}}

{{/* The CA and token for kvctl in a node, Job or test pod. */}}
{{- define "canvass.toolEnv" -}}
{{- if eq (include "canvass.scheme" .) "https" }}
- name: KVCTL_CA
  value: /etc/canvass/tls/ca.crt
{{- end }}
{{- if (.Values.auth.kvctlToken).existingSecret }}
- name: KVCTL_TOKEN_FILE
  value: /etc/canvass/kvctl/token
{{- else if .Values.auth.adminToken.existingSecret }}
- name: KVCTL_TOKEN_FILE
  value: /etc/canvass/admin/token
{{- end }}
{{- end -}}

{{- define "canvass.adminMount" -}}
{{- if .Values.auth.adminToken.existingSecret -}}
- name: admin-token
  mountPath: /etc/canvass/admin
  readOnly: true
{{- end }}
{{- end -}}

{{- define "canvass.adminVolume" -}}
{{- with .Values.auth.adminToken }}
{{- if .existingSecret -}}
- name: admin-token
  secret:
    secretName: {{ .existingSecret }}
    defaultMode: 0440
    items:
      - key: {{ .key }}
        path: token
{{- end }}
{{- end }}
{{- end -}}

{{- define "canvass.issuerMount" -}}
{{- if (.Values.auth.serviceAccounts).enabled -}}
- name: kubernetes-issuer
  mountPath: /etc/canvass/kubernetes
  readOnly: true
{{- end }}
{{- end -}}

{{/* The API server shows its keys to every service account, so this token needs no role. */}}
{{- define "canvass.issuerVolume" -}}
{{- if (.Values.auth.serviceAccounts).enabled -}}
- name: kubernetes-issuer
  projected:
    defaultMode: 0440
    sources:
      - serviceAccountToken: {path: token, expirationSeconds: 3600}
      - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
{{- end }}
{{- end -}}

{{- define "canvass.kvctlMount" -}}
{{- if (.Values.auth.kvctlToken).existingSecret -}}
- name: kvctl-token
  mountPath: /etc/canvass/kvctl
  readOnly: true
{{- end }}
{{- end -}}

{{- define "canvass.kvctlVolume" -}}
{{- with .Values.auth.kvctlToken }}
{{- if .existingSecret -}}
- name: kvctl-token
  secret:
    secretName: {{ .existingSecret }}
    defaultMode: 0440
    items:
      - key: {{ .key }}
        path: token
{{- end }}
{{- end }}
{{- end -}}

{{- define "canvass.toolMounts" -}}
- name: tmp
  mountPath: /tmp
{{- if and .Values.tls.enabled .Values.tls.client }}
- name: tls
  mountPath: /etc/canvass/tls
  readOnly: true
{{- end }}
{{- with default (include "canvass.adminMount" .) (include "canvass.kvctlMount" .) }}
{{ . }}
{{- end }}
{{- end -}}

{{- define "canvass.toolVolumes" -}}
- name: tmp
  emptyDir:
    sizeLimit: {{ .Values.tmp.sizeLimit }}
{{- if and .Values.tls.enabled .Values.tls.client }}
{{ include "canvass.tlsVolume" . }}
{{- if ne .Values.tls.source "certManagerCsi" }}
    # Mount only the CA certificate, not the nodes' private key.
    items:
      - key: ca.crt
        path: ca.crt
{{- end }}
{{- end }}
{{- with default (include "canvass.adminVolume" .) (include "canvass.kvctlVolume" .) | trim }}
{{ . }}
{{- end }}
{{- end -}}
