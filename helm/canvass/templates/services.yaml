# Gives every pod a DNS name, even if it is not ready. Used for peer traffic, local reads and debugging.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "canvass.headless" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
    app.kubernetes.io/component: node
  {{- with .Values.service.headlessAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "canvass.nodeLabels" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.ports.http }}
      targetPort: http
      protocol: TCP
      appProtocol: {{ include "canvass.scheme" . }}
    - name: peer
      port: {{ .Values.ports.peer }}
      targetPort: peer
      protocol: TCP
    {{- with include "canvass.managementPort" . }}
    - name: management
      port: {{ . }}
      targetPort: management
      protocol: TCP
    {{- end }}
    {{- if include "canvass.etcdPort" . }}
    - name: etcd
      port: {{ include "canvass.etcdPort" . }}
      targetPort: etcd
      protocol: TCP
    {{- end }}
    {{- with include "canvass.etcdMetricsPort" . }}
    - name: etcd-metrics
      port: {{ . }}
      targetPort: etcd-metrics
      protocol: TCP
    {{- end }}
---
# Routes clients to ready pods.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "canvass.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
    app.kubernetes.io/component: client
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "canvass.nodeLabels" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.service.port }}
      targetPort: http
      protocol: TCP
      appProtocol: {{ include "canvass.scheme" . }}
      {{- if and .Values.service.nodePort (ne .Values.service.type "ClusterIP") }}
      nodePort: {{ .Values.service.nodePort }}
      {{- end }}
    {{- if include "canvass.etcdPort" . }}
    - name: etcd
      port: {{ include "canvass.etcdServicePort" . }}
      targetPort: etcd
      protocol: TCP
      {{- if and .Values.etcd.nodePort (ne .Values.service.type "ClusterIP") }}
      nodePort: {{ .Values.etcd.nodePort }}
      {{- end }}
    {{- end }}
{{- if (.Values.service.localReads).enabled }}
---
# Routes to all pods, so that reads with consistency=local still work without a majority.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "canvass.fullname" . }}-local
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
    app.kubernetes.io/component: local-reads
  {{- with .Values.service.localReads.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: ClusterIP
  publishNotReadyAddresses: true
  selector:
    {{- include "canvass.nodeLabels" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.service.port }}
      targetPort: http
      protocol: TCP
      appProtocol: {{ include "canvass.scheme" . }}
    {{- if include "canvass.etcdPort" . }}
    - name: etcd
      port: {{ include "canvass.etcdServicePort" . }}
      targetPort: etcd
      protocol: TCP
    {{- end }}
{{- end }}
