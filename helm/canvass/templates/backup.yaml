{{- with .Values.backup }}
{{- if .enabled }}
{{- $name := printf "%s-backup" (include "canvass.fullname" $) }}
{{- if not .existingClaim }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "canvass.labels" $ | nindent 4 }}
    app.kubernetes.io/component: backup
  annotations:
    # Backups outlive the release.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
spec:
  accessModes: [ReadWriteOnce]
  {{- if kindIs "string" .storageClass }}
  storageClassName: {{ .storageClass | quote }}
  {{- end }}
  resources:
    requests:
      storage: {{ .size }}
---
{{- $pod := include "canvass.claimPod" $ }}
# Mounts the claim once. Many storage classes bind a claim at its first use, and helm --wait waits for that.
apiVersion: batch/v1
kind: Job
metadata:
  # A Job's pod cannot change, so a changed pod needs a new name.
  name: {{ $name }}-{{ sha256sum $pod | trunc 8 }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "canvass.labels" $ | nindent 4 }}
    app.kubernetes.io/component: backup-claim
spec:
  backoffLimit: 2
  template:
    {{- $pod | nindent 4 }}
---
{{- end }}
# Saves and verifies a snapshot, then deletes the oldest snapshots.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "canvass.labels" $ | nindent 4 }}
    app.kubernetes.io/component: backup
spec:
  schedule: {{ .schedule | quote }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: {{ int64 .deadlineSeconds }}
      template:
        metadata:
          {{- include "canvass.toolMetadata" (dict "root" $ "component" "backup") | nindent 10 }}
        spec:
          {{- include "canvass.toolPod" $ | nindent 10 }}
          serviceAccountName: {{ include "canvass.serviceAccountName" $ | quote }}
          containers:
            {{- with .extraContainers }}
            {{- range . }}
            {{- list (set (deepCopy .) "securityContext" (default $.Values.securityContext .securityContext)) | toYaml | nindent 12 }}
            {{- end }}
          # The containers above start only after the snapshot is verified.
          initContainers:
            {{- end }}
            - name: backup
              image: {{ include "canvass.image" $ }}
              imagePullPolicy: {{ $.Values.image.pullPolicy }}
              command:
                - sh
                - -euc
                - |
                  cd /backup
                  # Remove files left by a killed pod. Backups never run concurrently.
                  rm -rf canvass-*.part kvctl-verify*
                  file=canvass-$(date -u +%Y%m%dT%H%M%SZ).snapshot
                  kvctl snapshot save "$file" "$@"
                  kvctl snapshot verify "$file" --scratch . || { mv "$file" "$file.broken"; exit 1; }
                  ls -r canvass-*.snapshot | tail -n +{{ add (int .keep) 1 }} | while read -r old; do rm "$old"; done
                - backup
                - --url={{ include "canvass.url" $ }}
              {{- with include "canvass.toolEnv" $ | trim }}
              env:
                {{- . | nindent 16 }}
              {{- end }}
              terminationMessagePolicy: FallbackToLogsOnError
              securityContext:
                {{- toYaml $.Values.securityContext | nindent 16 }}
              resources:
                {{- toYaml .resources | nindent 16 }}
              volumeMounts:
                - name: backup
                  mountPath: /backup
                {{- include "canvass.toolMounts" $ | nindent 16 }}
          volumes:
            - name: backup
              persistentVolumeClaim:
                claimName: {{ default $name .existingClaim }}
            {{- include "canvass.toolVolumes" $ | nindent 12 }}
            {{- with .extraVolumes }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
{{- end }}
{{- end }}

{{- define "canvass.claimPod" -}}
metadata:
  {{- include "canvass.toolMetadata" (dict "root" . "component" "backup-claim") | nindent 2 }}
spec:
  {{- include "canvass.toolPod" . | nindent 2 }}
  serviceAccountName: {{ include "canvass.serviceAccountName" . | quote }}
  containers:
    - name: claim
      image: {{ include "canvass.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [sh, -c, "test -w /backup"]
      securityContext:
        {{- toYaml .Values.securityContext | nindent 8 }}
      resources:
        {{- toYaml .Values.backup.resources | nindent 8 }}
      volumeMounts:
        - name: backup
          mountPath: /backup
  volumes:
    - name: backup
      persistentVolumeClaim:
        claimName: {{ include "canvass.fullname" . }}-backup
{{- end }}
