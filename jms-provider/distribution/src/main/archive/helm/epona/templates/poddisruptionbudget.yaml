{{- include "epona.eachShard" (list . "epona.poddisruptionbudget") -}}
{{- define "epona.poddisruptionbudget" -}}
{{- /* For a single broker, a budget could only block the draining of its machine. */ -}}
{{- if gt (int .Values.replicas) 1 -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "epona.name" . }}
  {{- include "epona.metadata" (list .) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "epona.selector" . | nindent 6 }}
{{- end }}
{{- end }}
