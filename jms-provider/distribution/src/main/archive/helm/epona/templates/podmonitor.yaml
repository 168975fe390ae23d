{{- include "epona.eachShard" (list . "epona.podmonitor") -}}
{{- define "epona.podmonitor" -}}
{{- if .Values.metrics.podMonitor -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "epona.name" . }}
  {{- include "epona.metadata" (list .) | nindent 2 }}
    {{- with .Values.metrics.podMonitorLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # The alert rules expect the job "epona", and tell clusters and sharded deployments apart by these labels.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "epona.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: probes
      relabelings:
        - targetLabel: cluster
          replacement: {{ .Release.Namespace }}/{{ include "epona.name" . }}
        - targetLabel: deployment
          replacement: {{ .Release.Namespace }}/{{ .Root.Release.Name }}
        # Unlike its address, a pod's name survives a restart.
        - targetLabel: instance
          sourceLabels: [__meta_kubernetes_namespace, __meta_kubernetes_pod_name]
          separator: /
{{- end }}
{{- end }}
