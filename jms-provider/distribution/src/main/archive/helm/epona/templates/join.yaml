{{- include "epona.validateShards" . -}}
{{- if and (include "epona.hasJoin" .) (not .Values.maintenance) -}}
{{- $hook := dict "helm.sh/hook" "post-install,post-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "epona.name" . }}-join
  {{- include "epona.metadata" (list . $hook) | nindent 2 }}
spec:
  # It fails until all shards are up.
  backoffLimit: 10
  # A retry cannot bring back a shard that the release has lost.
  podFailurePolicy:
    rules:
      - action: FailJob
        onExitCodes:
          operator: In
          values: [3]
  template:
    metadata:
      {{- $own := .Values.join | default dict }}
      labels:
        {{- $selector := include "epona.joinSelector" . | fromYaml }}
        {{- mergeOverwrite dict (.Values.podLabels | default dict) ($own.podLabels | default dict) $selector | toYaml | nindent 8 }}
      {{- with mergeOverwrite dict (.Values.podAnnotations | default dict) ($own.podAnnotations | default dict) }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- include "epona.podSettings" (list . "nodeSelector" "tolerations" "priorityClassName") | trim | nindent 6 }}
      containers:
        - name: join
          image: {{ include "epona.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [sh, /opt/epona/lib/join-shards.sh]
          args:
            {{- range $shard := untilStep 1 (int .Values.shards) 1 }}
            - {{ include "epona.onShard" (list $ "epona.uri" $shard) | quote }}
            {{- end }}
          env:
            - name: EPONA_URL
              value: "{{ include "epona.uri" . }}?connectTimeoutMs=60000{{ if .Values.tls.enabled }}&tlsTrust=/etc/epona/tls/ca.crt{{ end }}"
            - name: MANAGED_SHARDS
              value: {{ include "epona.shardPattern" . | quote }}
            {{- if .Values.users.enabled }}
            {{- range $name, $key := dict "SHARD_ADMIN" "username" "EPONA_PASSWORD" "password" }}
            - name: {{ $name }}
              valueFrom:
                secretKeyRef:
                  name: {{ $.Values.users.adminSecret | quote }}
                  key: {{ $key }}
                  {{- if le (int $.Values.shards) 1 }}
                  optional: true
                  {{- end }}
            {{- end }}
            {{- end }}
          resources:
            requests:
              cpu: 100m
              memory: 512Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            {{- if .Values.tls.enabled }}
            - name: tls
              mountPath: /etc/epona/tls
              readOnly: true
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- if .Values.tls.enabled }}
        - name: tls
          secret:
            secretName: {{ .Values.tls.secret | quote }}
            items:
              - key: ca.crt
                path: ca.crt
        {{- end }}
{{- end }}
