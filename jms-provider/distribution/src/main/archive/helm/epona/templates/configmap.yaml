{{- include "epona.eachShard" (list . "epona.configmap") -}}
{{- define "epona.configmap" -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "epona.name" . }}
  {{- include "epona.metadata" (list .) | nindent 2 }}
data:
  # For applications, through configMapKeyRef.
  uri: {{ include "epona.uri" . | quote }}
  {{- with lookup "v1" "ConfigMap" .Release.Namespace (include "epona.name" .) }}
  {{- if hasKey .data "epona.properties" }}
  # Pods of an older chart mount this, so it keeps its value until the release is uninstalled.
  epona.properties: {{ get .data "epona.properties" | toJson }}
  {{- end }}
  {{- end }}
{{- end }}
