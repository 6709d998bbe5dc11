{{/* Not empty if the nodes make backups to S3. */}}
{{- define "canvass.backupToS3" -}}
{{- if hasPrefix "s3://" (default "" (.Values.scheduledBackup).destination) }}true{{ end -}}
{{- end -}}

{{/* The settings of scheduled backups. They are variables, so that kvctl in a node's pod finds the store too. */}}
{{- define "canvass.backupEnv" -}}
{{- $backup := default dict .Values.scheduledBackup }}
{{- if $backup.destination }}
{{- $env := dict "DESTINATION" $backup.destination "SCHEDULE" $backup.schedule "KEEP" $backup.keep "KEEPDAILY" $backup.keepDaily }}
{{- with $backup.recipients }}
{{- $_ := set $env "RECIPIENTS" (join "," .) }}
{{- end }}
{{- if include "canvass.backupToS3" . }}
{{- $s3 := default dict $backup.s3 }}
{{- $_ := set $env "S3_ENDPOINT" $s3.endpoint }}
{{- $_ := set $env "S3_REGION" $s3.region }}
{{- $_ := set $env "S3_PATHSTYLE" $s3.pathStyle }}
{{- if $s3.roleArn }}
{{- $_ := set $env "S3_ROLEARN" $s3.roleArn }}
{{- $_ := set $env "S3_STSENDPOINT" $s3.stsEndpoint }}
{{- $_ := set $env "S3_WEBIDENTITYTOKENFILE" "/etc/canvass/s3-role/token" }}
{{- else }}
{{- $_ := set $env "S3_CREDENTIALSFILE" "/etc/canvass/s3" }}
{{- end }}
{{- /* Only those that are set, because a change of the settings restarts every pod. */}}
{{- range $name, $value := dict "PROXY" $s3.proxy "SERVERSIDEENCRYPTION" $s3.serverSideEncryption "KMSKEYID" $s3.kmsKeyId }}
{{- if $value }}
{{- $_ := set $env (print "S3_" $name) $value }}
{{- end }}
{{- end }}
{{- if $s3.proxyCredentialsKey }}
{{- $_ := set $env "S3_PROXYCREDENTIALSFILE" (print "/etc/canvass/s3/" $s3.proxyCredentialsKey) }}
{{- end }}
{{- if $s3.caKey }}
{{- $_ := set $env "S3_CAFILE" (print "/etc/canvass/s3/" $s3.caKey) }}
{{- end }}
{{- end }}
{{- range $name, $value := $env }}
{{- if not (kindIs "invalid" $value) }}
- name: KV_BACKUP_{{ $name }}
  value: {{ include "canvass.scalar" $value | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "canvass.backupMount" -}}
{{- if include "canvass.backupToS3" . -}}
{{- if (.Values.scheduledBackup.s3).existingSecret -}}
- name: s3-credentials
  mountPath: /etc/canvass/s3
  readOnly: true
{{- end }}
{{- if (.Values.scheduledBackup.s3).roleArn }}
- name: s3-role
  mountPath: /etc/canvass/s3-role
  readOnly: true
{{- end }}
{{- end }}
{{- end -}}

{{- define "canvass.backupVolume" -}}
{{- if include "canvass.backupToS3" . -}}
{{- $s3 := default dict .Values.scheduledBackup.s3 -}}
{{- if $s3.existingSecret -}}
- name: s3-credentials
  secret:
    secretName: {{ $s3.existingSecret | quote }}
    defaultMode: 0440
{{- end }}
{{- if $s3.roleArn }}
- name: s3-role
  projected:
    defaultMode: 0440
    sources:
      - serviceAccountToken:
          path: token
          audience: {{ default "sts.amazonaws.com" $s3.tokenAudience | quote }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "canvass.checkBackup" -}}
{{- $backup := default dict .Values.scheduledBackup }}
{{- if include "canvass.backupToS3" . }}
{{- $s3 := default dict $backup.s3 }}
{{- $needed := list "endpoint" }}
{{- if $s3.roleArn }}
{{- $needed = append $needed "stsEndpoint" }}
{{- end }}
{{- if or (not $s3.roleArn) $s3.caKey $s3.proxyCredentialsKey }}
{{- $needed = append $needed "existingSecret" }}
{{- end }}
{{- range $needed }}
{{- if not (get $s3 .) }}
{{- fail (printf "scheduledBackup: the destination is in S3, but scheduledBackup.s3.%s is empty. Set it. Nothing was changed." .) }}
{{- end }}
{{- end }}
{{- else if $backup.destination }}
{{- $mounted := false }}
{{- range .Values.extraVolumeMounts }}
{{- $mounted = or $mounted (hasPrefix (print (clean .mountPath) "/") (print (clean $backup.destination) "/")) }}
{{- end }}
{{- if not $mounted }}
{{- fail (printf "scheduledBackup.destination is %s, which is not in extraVolumeMounts. Mount a volume there that all nodes share. Nothing was changed." $backup.destination) }}
{{- end }}
{{- end }}
{{- range $name, $_ := include "canvass.config" . | fromYaml }}
{{- if and $backup.destination (hasPrefix "kv.backup." $name) }}
{{- if contains (printf "name: %s\n" ($name | replace "-" "" | replace "." "_" | upper)) (include "canvass.backupEnv" $) }}
{{- fail (printf "config: %s is set by scheduledBackup. Remove it from config. Nothing was changed." $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
