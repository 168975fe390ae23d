{{/*
Takes the chart's context and a template, and renders that for each shard as if it were a release of its own: shard 0 under the
release's name, the others as RELEASE-shardN. So no selector matches another shard's pods, and adding a shard changes no pod.
*/}}
{{- define "epona.eachShard" -}}
{{- range $shard := until (int ((first .).Values.shards | default 1)) -}}
{{- with include "epona.onShard" (append $ $shard) -}}
{{- if $shard }}{{ "\n---\n" }}{{ end }}{{ . }}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Takes the chart's context, a template and the number of a shard. */}}
{{- define "epona.onShard" -}}
{{- $root := first . -}}
{{- $name := ternary $root.Release.Name (printf "%s-shard%d" $root.Release.Name (last .)) (eq (last .) 0) -}}
{{- $release := merge (dict "Name" $name) $root.Release -}}
{{- include (index . 1) (dict "Values" $root.Values "Chart" $root.Chart "Release" $release "Root" $root "Shard" (last .)) -}}
{{- end }}

{{/* A shell pattern for the addresses of this release's further shards, however many it has had. */}}
{{- define "epona.shardPattern" -}}
{{- $release := dict "Release" (dict "Name" (printf "%s-shard*" .Release.Name)) -}}
*://{{ include "epona.uncheckedName" $release }}-0.{{ .Release.Namespace }}.svc:*
{{- end }}

{{/*
Not empty if the release has the Job. A single shard has nothing to join, but an adminSecret suggests that there were more,
which the Job then looks for in the shard map. With a second site, the map has the addresses of both, and this one may be the standby.
*/}}
{{- define "epona.hasJoin" -}}
{{- if and (or (gt (int .Values.shards) 1) .Values.users.adminSecret) (not (include "epona.sitePartner" .)) }}true{{ end -}}
{{- end }}

{{/* The Secret with which the shards log in to each other, if any. It does not depend on their number, which then changes no pod. */}}
{{- define "epona.supervisorSecret" -}}
{{- if .Values.users.enabled }}{{ .Values.users.supervisorSecret | default .Values.users.adminSecret | default "" }}{{ end -}}
{{- end }}

{{/* The labels of the pod that joins the shards. */}}
{{- define "epona.joinSelector" -}}
app.kubernetes.io/name: epona-join
app.kubernetes.io/instance: {{ printf "%s-join" .Release.Name | quote }}
{{- end }}

{{/* Rejects shards that cannot be joined, and an upgrade that would remove one by accident. */}}
{{- define "epona.validateShards" -}}
{{- if and (gt (int .Values.shards) 1) .Values.users.enabled (not .Values.users.adminSecret) -}}
{{- fail "set users.adminSecret to a Secret with the username and password of an administrator, who joins the shards" -}}
{{- else if .Release.IsUpgrade -}}
{{- range $shard := untilStep (int (.Values.shards | default 1)) 16 1 -}}
{{- $name := include "epona.onShard" (list $ "epona.uncheckedName" $shard) -}}
{{- if lookup "v1" "ConfigMap" $.Release.Namespace $name -}}
{{- fail (printf "to lower shards, first run epona shards drain, and delete the shard's ConfigMap: shard=%d configMap=%s" $shard $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
