{{- include "epona.eachShard" (list . "epona.networkpolicy") -}}
{{- define "epona.networkpolicy" -}}
{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "epona.name" . }}
  {{- include "epona.metadata" (list .) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "epona.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # All ports, since nodes also get UDP replies on ephemeral ones.
    - from:
        - podSelector:
            matchLabels:
              {{- include "epona.selector" . | nindent 14 }}
    - ports:
        - port: clients
        {{- range $protocol, $port := include "epona.gateways" . | fromYaml }}
        - port: {{ $protocol }}
        {{- end }}
      {{- with .Values.networkPolicy.clientsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
        {{- if include "epona.hasJoin" $ }}
        - podSelector:
            matchLabels:
              {{- include "epona.joinSelector" $.Root | nindent 14 }}
        {{- end }}
        {{- if gt (int $.Values.shards) 1 }}
        # A command or a bridge in a pod is a client of all shards.
        {{- range $shard := until (int $.Values.shards) }}
        - podSelector:
            matchLabels:
              {{- include "epona.onShard" (list $.Root "epona.selector" $shard) | nindent 14 }}
        {{- end }}
        {{- end }}
      {{- end }}
    {{- if include "epona.sitePartner" . }}
    - ports:
        - port: site
      {{- /* The site port gives out all messages, so by default it is no more open than the client port. */}}
      {{- with .Values.networkPolicy.siteFrom | default .Values.networkPolicy.clientsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    - ports:
        - port: probes
      {{- with .Values.networkPolicy.probesFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
