{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "canvass.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "canvass.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "canvass.nodeLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Only this release's nodes may reach the peer port, because it allows taking part in elections.
    - from:
        - podSelector:
            matchLabels:
              {{- include "canvass.nodeLabels" . | nindent 14 }}
      ports:
        - port: peer
          protocol: TCP
    - ports:
        - port: http
          protocol: TCP
        {{- if include "canvass.managementPort" . }}
        - port: management
          protocol: TCP
        {{- end }}
        {{- if include "canvass.etcdPort" . }}
        - port: etcd
          protocol: TCP
        {{- end }}
        {{- with include "canvass.etcdMetricsPort" . }}
        - port: etcd-metrics
          protocol: TCP
        {{- end }}
      {{- with .Values.networkPolicy.httpFrom }}
      from:
        # This release's own pods: nodes, Jobs and the test pod.
        - podSelector:
            matchLabels:
              {{- include "canvass.selectorLabels" $ | nindent 14 }}
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
