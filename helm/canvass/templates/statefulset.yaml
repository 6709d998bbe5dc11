{{- $tls := .Values.tls }}
{{- $scheme := include "canvass.scheme" . | upper }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "canvass.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "canvass.headless" . }}
  replicas: {{ .Values.replicas }}
  # Readiness needs a leader, and so a majority. With ordered startup, the first pod would never become ready.
  podManagementPolicy: Parallel
  updateStrategy:
    {{- if (.Values.maintenance).enabled }}
    # Only pods that you delete restart in maintenance mode. The others keep running.
    type: OnDelete
    {{- else }}
    type: RollingUpdate
    rollingUpdate:
      partition: {{ .Values.updateStrategy.partition }}
    {{- end }}
  minReadySeconds: {{ .Values.minReadySeconds }}
  revisionHistoryLimit: 10
  # Volumes hold votes and acknowledged writes, so by default they are never deleted automatically.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ .Values.persistence.retention.whenDeleted }}
    whenScaled: {{ .Values.persistence.retention.whenScaled }}
  selector:
    matchLabels:
      {{- include "canvass.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "canvass.nodeLabels" . | nindent 8 }}
        {{- with .Values.commonLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        # Changed settings trigger a rollout. The voter list is excluded, so scaling restarts no pod.
        canvass.io/settings: {{ printf "%s\n%s" (include "canvass.ownSettings" .) (include "canvass.config" .) | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "canvass.serviceAccountName" . }}
      automountServiceAccountToken: false
      # A Service named kv-peer would otherwise set KV_PEER_PORT, which is one of our settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ if (.Values.maintenance).enabled }}5{{ else }}{{ .Values.terminationGracePeriodSeconds }}{{ end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "canvass.placement" . | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      containers:
        - name: canvass
          image: {{ include "canvass.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- if (.Values.maintenance).enabled }}
          command: [sleep, infinity]
          {{- end }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          env:
            {{- include "canvass.nodeEnv" . | nindent 12 }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.extraEnvFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - name: http
              containerPort: {{ .Values.ports.http }}
              protocol: TCP
            - name: peer
              containerPort: {{ .Values.ports.peer }}
              protocol: TCP
          {{- if not (.Values.maintenance).enabled }}
          # A node that is replaying its log or waiting for bootstrap is live but not ready.
          startupProbe:
            httpGet:
              path: /livez
              port: http
              scheme: {{ $scheme }}
            {{- toYaml .Values.probes.startup | nindent 12 }}
          # Fails only if a restart can help, never for a missing leader, a full disk or an expired certificate.
          livenessProbe:
            httpGet:
              path: /livez
              port: http
              scheme: {{ $scheme }}
            {{- toYaml .Values.probes.liveness | nindent 12 }}
          {{- end }}
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
              scheme: {{ $scheme }}
            {{- toYaml .Values.probes.readiness | nindent 12 }}
          {{- if and .Values.preStopSleepSeconds (not (.Values.maintenance).enabled) }}
          lifecycle:
            # Wait until the pod is removed from the endpoints. The node then transfers leadership and remains a
            # member.
            preStop:
              {{- if semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}
              sleep:
                seconds: {{ .Values.preStopSleepSeconds }}
              {{- else }}
              exec:
                command: ["sleep", {{ .Values.preStopSleepSeconds | toString | quote }}]
              {{- end }}
          {{- end }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /data
            # RocksDB unpacks its library there and loads it.
            - name: tmp
              mountPath: /tmp
            - name: config
              mountPath: /etc/canvass/config
              readOnly: true
            {{- if $tls.enabled }}
            # Mount the whole directory, because a subPath mount does not receive renewed certificates.
            - name: tls
              mountPath: /etc/canvass/tls
              readOnly: true
            {{- end }}
            {{- range list "canvass.adminMount" "canvass.kvctlMount" }}
            {{- with include . $ }}
            {{- . | nindent 12 }}
            {{- end }}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: {{ .Values.tmp.sizeLimit }}
        - name: config
          configMap:
            name: {{ include "canvass.fullname" . }}
            items:
              - key: application.yaml
                path: application.yaml
        {{- if $tls.enabled }}
        {{- include "canvass.tlsVolume" . | nindent 8 }}
        {{- end }}
        {{- range list "canvass.adminVolume" "canvass.kvctlVolume" }}
        {{- with include . $ | trim }}
        {{- . | nindent 8 }}
        {{- end }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          {{- include "canvass.nodeLabels" . | nindent 10 }}
        {{- with .Values.persistence.annotations }}
        annotations:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes:
          {{- toYaml .Values.persistence.accessModes | nindent 10 }}
        {{- if kindIs "string" .Values.persistence.storageClass }}
        storageClassName: {{ .Values.persistence.storageClass | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
