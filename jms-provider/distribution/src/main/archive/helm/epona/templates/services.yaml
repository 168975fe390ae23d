{{- include "epona.eachShard" (list . "epona.services") -}}
{{- define "epona.services" -}}
# Gives each pod a DNS name. Nodes must find each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "epona.name" . }}-nodes
  {{- include "epona.metadata" (list .) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "epona.selector" . | nindent 4 }}
  ports:
    - name: cluster
      port: 7670
{{- range $node := until (int .Values.replicas) }}
---
# An address that outlives the pod, so that a client's DNS cache never goes stale. Clients try each node until the leader
# accepts them, which must not wait for its next readiness probe.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "epona.name" $ }}-{{ $node }}
  {{- include "epona.metadata" (list $ $.Values.service.annotations) | nindent 2 }}
spec:
  type: {{ $.Values.service.type }}
  publishNotReadyAddresses: true
  selector:
    {{- include "epona.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ include "epona.name" $ }}-{{ $node }}
  ports:
    - name: clients
      port: 7667
      targetPort: clients
    {{- if include "epona.sitePartner" $ }}
    - name: site
      port: 7666
      targetPort: site
    {{- end }}
    {{- range $protocol, $port := include "epona.gateways" $ | fromYaml }}
    - name: {{ $protocol }}
      port: {{ $port }}
      targetPort: {{ $protocol }}
    {{- end }}
{{- end }}
{{- end }}
