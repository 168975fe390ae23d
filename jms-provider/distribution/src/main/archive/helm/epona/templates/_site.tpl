{{/* The site ports of the other site; empty without one. After an upgrade with --reuse-values, its values may be missing. */}}
{{- define "epona.sitePartner" -}}
{{- join "," ((.Values.site).partner | default list) | replace "SHARD" (toString (.Shard | default 0)) -}}
{{- end }}

{{/* The Secret with which this site logs in to the other, if any. */}}
{{- define "epona.siteSecret" -}}
{{- if and .Values.users.enabled (include "epona.sitePartner" .) }}{{ .Values.site.secret | default "" }}{{ end -}}
{{- end }}

{{- define "epona.validateSite" -}}
{{- if not (include "epona.sitePartner" .) -}}
{{- if (.Values.site).standby }}{{ fail "site.standby requires site.partner" }}{{ end -}}
{{- else if and .Values.users.enabled (not .Values.site.secret) -}}
{{- fail "set site.secret to a Secret with the username and password with which the sites log in to each other" -}}
{{- else if gt (int .Values.shards) 1 -}}
{{- range .Values.site.partner -}}
{{- if not (contains "SHARD" .) -}}
{{- fail (printf "each shard has its own partner, so write SHARD for its number in site.partner: address=%s" .) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
