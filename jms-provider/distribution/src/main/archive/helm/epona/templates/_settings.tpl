{{/* The broker's settings, as environment variables. They take precedence over the configuration file. */}}
{{- define "epona.settings" -}}
EPONA_HOST: 0.0.0.0
EPONA_LOG_LEVEL: {{ .Values.logLevel }}
EPONA_PORT: "7667"
{{- range $protocol, $port := include "epona.gateways" . | fromYaml }}
EPONA_{{ upper $protocol }}_PORT: {{ $port | quote }}
{{- end }}
{{- with (.Values.stomp).origins }}
EPONA_STOMP_ORIGINS: {{ join "," . | quote }}
{{- end }}
# A subdirectory, since the root of a volume may have lost+found.
EPONA_DATA: /var/lib/epona/epona-data
EPONA_PROBE_HOST: 0.0.0.0
EPONA_PROBE_PORT: "7669"
EPONA_PROBE_METRICS: {{ .Values.metrics.enabled | quote }}
{{- /* Shard 0 may be in use before it joins, and would reject its clients until then. See start.sh. */}}
{{- if .Shard }}
EPONA_SHARD_REQUIRED: "true"
{{- end }}
{{- if .Values.users.enabled }}
EPONA_USERS: /etc/epona/users/users.txt
{{- if .Values.users.permissions }}
EPONA_RIGHTS: /etc/epona/users/rights.txt
{{- end }}
{{- if .Values.users.quotas }}
EPONA_QUOTAS: /etc/epona/users/quotas.txt
{{- end }}
{{- if include "epona.supervisorSecret" . }}
EPONA_SHARDS_PASSWORD_FILE: /etc/epona/supervisor/password
{{- end }}
{{- else }}
EPONA_ANONYMOUS: "true"
{{- end }}
{{- if .Values.tls.enabled }}
EPONA_TLS_CERTIFICATE: /etc/epona/tls/tls.crt
EPONA_TLS_KEY: /etc/epona/tls/tls.key
EPONA_SHARDS_TLS_TRUST: /etc/epona/tls/ca.crt
{{- end }}
{{- with include "epona.sitePartner" . }}
EPONA_SITE_PARTNER: {{ . | quote }}
EPONA_SITE_PORT: "7666"
EPONA_SITE_STANDBY: {{ $.Values.site.standby | default false | quote }}
{{- if $.Values.users.enabled }}
EPONA_SITE_PASSWORD_FILE: /etc/epona/site/password
{{- end }}
{{- if $.Values.tls.enabled }}
EPONA_SITE_TLS_TRUST: /etc/epona/tls/ca.crt
{{- end }}
{{- end }}
{{- if gt (int .Values.replicas) 1 }}
EPONA_CLUSTER_MEMBERS: {{ include "epona.members" . }}
EPONA_CLUSTER_MTU: {{ .Values.cluster.mtu | quote }}
{{- if .Values.tls.enabled }}
EPONA_CLUSTER_TLS_CERTIFICATE: /etc/epona/tls/tls.crt
EPONA_CLUSTER_TLS_KEY: /etc/epona/tls/tls.key
EPONA_CLUSTER_TLS_TRUST: /etc/epona/tls/ca.crt
{{- else if .Values.cluster.trustedNetwork }}
EPONA_CLUSTER_TLS_REQUIRED: "false"
{{- end }}
{{- end }}
{{- end }}

{{/* The ports of the enabled gateways, by protocol. After an upgrade with --reuse-values, their values may be missing. */}}
{{- define "epona.gateways" -}}
{{- if (.Values.amqp).enabled }}
amqp: 5672
{{- end }}
{{- if (.Values.stomp).enabled }}
stomp: 61613
{{- end }}
{{- end }}

{{/* The names of the variables whose values Kubernetes fills in, wholly or in part, and which may therefore be secret. */}}
{{- define "epona.secretVariables" -}}
{{- $names := list -}}
{{- range .Values.extraEnv -}}
{{- if or .valueFrom (contains "$(" (toString .value)) -}}
{{- $names = append $names .name -}}
{{- end -}}
{{- end -}}
{{- if contains "$(" (toString .Values.javaOptions) -}}
{{- $names = append $names "EPONA_JAVA_OPTS" -}}
{{- end -}}
{{- join " " $names -}}
{{- end }}

{{/* Takes the chart's context, and the keys of the values that the pod has unchanged. */}}
{{- define "epona.podSettings" -}}
{{- $values := (first .).Values -}}
{{- $security := $values.podSecurityContext | default dict -}}
{{- if $values.arbitraryUserId -}}
{{- $security = omit $security "runAsUser" "runAsGroup" "fsGroup" -}}
{{- end -}}
securityContext:
  {{- toYaml $security | nindent 2 }}
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- range $key := rest . }}
{{- with get $values $key }}
{{ dict $key . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{/* The given constraints and, unless they have one already, a cluster's constraint for zones. */}}
{{- define "epona.spread" -}}
{{- $constraints := .Values.topologySpreadConstraints | default list -}}
{{- $zone := "topology.kubernetes.io/zone" -}}
{{- $mode := .Values.cluster.zoneSpread | default "preferred" -}}
{{- range $constraints -}}
{{- if eq (toString .topologyKey) $zone }}{{ $mode = "none" }}{{ end -}}
{{- end -}}
{{- if and (gt (int .Values.replicas) 1) (ne $mode "none") -}}
{{- $selector := dict "matchLabels" (include "epona.selector" . | fromYaml) -}}
{{- $action := ternary "DoNotSchedule" "ScheduleAnyway" (eq $mode "required") -}}
{{- $constraints = append $constraints (dict "maxSkew" 1 "topologyKey" $zone "whenUnsatisfiable" $action "labelSelector" $selector) -}}
{{- end -}}
{{- with $constraints }}{{ toYaml . }}{{ end -}}
{{- end }}

{{/* Rejects values that would leave the broker open by accident, or stall a rolling update. */}}
{{- define "epona.validate" -}}
{{- if not .Values.image.repository -}}
{{- fail "set image.repository to an image built from the archive's Containerfile" -}}
{{- else if and .Values.users.enabled (not .Values.users.secret) -}}
{{- fail "set users.secret to a Secret with users.txt, or users.enabled=false to give everyone full access" -}}
{{- else if and .Values.users.permissions (not .Values.users.enabled) -}}
{{- fail "users.permissions requires users.enabled" -}}
{{- else if and .Values.users.quotas (not .Values.users.enabled) -}}
{{- fail "users.quotas requires users.enabled" -}}
{{- else if and .Values.tls.enabled (not .Values.tls.secret) -}}
{{- fail "set tls.secret to a Secret with tls.crt, tls.key and ca.crt, or tls.enabled=false for plaintext" -}}
{{- else if and .Values.users.enabled (gt (int .Values.replicas) 1) (not .Values.tls.enabled) (not .Values.cluster.trustedNetwork) -}}
{{- fail "a cluster with users needs tls.enabled, or cluster.trustedNetwork=true if whoever reaches its cluster ports may read and change all messages" -}}
{{- else if and .Values.metrics.podMonitor (not .Values.metrics.enabled) -}}
{{- fail "metrics.podMonitor requires metrics.enabled" -}}
{{- end -}}
{{- include "epona.validateSite" . -}}
{{- with lookup "v1" "ConfigMap" .Release.Namespace (include "epona.name" .) -}}
{{- if and $.Release.IsUpgrade (ne .data.uri (include "epona.uri" $)) -}}
{{- fail (printf "a rolling update cannot change replicas or tls.enabled; uninstall the release, which keeps its volumes, and install it again: installed=%s" .data.uri) -}}
{{- end -}}
{{- end -}}
{{- end }}
