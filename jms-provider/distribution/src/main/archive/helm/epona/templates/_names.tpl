{{/* The name of the StatefulSet. Kubernetes appends 11 characters to it in a label of at most 63. */}}
{{- define "epona.name" -}}
{{- $name := include "epona.uncheckedName" . -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) -}}
{{- fail (printf "choose a release name that starts with a letter, has no dots and is shorter: name=%s maxLength=52" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{- define "epona.uncheckedName" -}}
{{- ternary .Release.Name (printf "%s-epona" .Release.Name) (contains "epona" .Release.Name) -}}
{{- end }}

{{- define "epona.image" -}}
{{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
{{- end }}

{{- define "epona.selector" -}}
app.kubernetes.io/name: epona
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/*
Takes the chart's context, and any annotations. Ends with the labels. Argo CD must not prune a further shard when shards is
lowered, since the shard map may still name it.
*/}}
{{- define "epona.metadata" -}}
{{- $context := first . -}}
{{- $annotations := dict -}}
{{- range rest . -}}
{{- $annotations = merge $annotations (. | default dict) -}}
{{- end -}}
{{- with $context -}}
{{- if .Shard -}}
{{- $key := "argocd.argoproj.io/sync-options" -}}
{{- $_ := set $annotations $key (list (get $annotations $key) "Prune=false" | compact | join ",") -}}
{{- end -}}
namespace: {{ .Release.Namespace | quote }}
{{- with $annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
labels:
  {{- include "epona.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
  {{- /* Flux appends +DIGEST to the version, and a label allows no plus sign. */}}
  helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end }}
{{- end }}

{{/* The DNS domain of the pods. */}}
{{- define "epona.nodeDomain" -}}
{{ include "epona.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.cluster.domain }}
{{- end }}

{{/* Fully qualified, because the kubelet puts that name into a pod's /etc/hosts: a node finds its own address without DNS. */}}
{{- define "epona.members" -}}
{{- range $node := until (int .Values.replicas) -}}
{{ if $node }},{{ end }}{{ include "epona.name" $ }}-{{ $node }}.{{ include "epona.nodeDomain" $ }}:7670
{{- end -}}
{{- end }}

{{/* The connection URI for clients in the Kubernetes cluster. */}}
{{- define "epona.uri" -}}
epona{{ if .Values.tls.enabled }}+tls{{ end }}://
{{- range $node := until (int .Values.replicas) -}}
{{ if $node }},{{ end }}{{ include "epona.name" $ }}-{{ $node }}.{{ $.Release.Namespace }}.svc:7667
{{- end -}}
{{- end }}
