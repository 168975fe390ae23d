{{- include "epona.eachShard" (list . "epona.layout") -}}
{{- define "epona.layout" -}}
# Guards replicas and tls.enabled where templates cannot look up the installed release: the API server rejects a change of
# this ConfigMap, and Argo CD then stops before the wave with the StatefulSet.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "epona.name" . }}-layout
  {{- include "epona.metadata" (list . (dict "argocd.argoproj.io/sync-wave" "-1")) | nindent 2 }}
immutable: true
data:
  replicas: {{ .Values.replicas | quote }}
  tls.enabled: {{ .Values.tls.enabled | quote }}
{{- end }}
