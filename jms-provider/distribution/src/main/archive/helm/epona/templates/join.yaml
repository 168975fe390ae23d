{{- include "epona.validateShards" . -}}
{{- if and (gt (int .Values.shards) 1) (not .Values.maintenance) -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "epona.name" . }}-join
  {{- include "epona.metadata" . | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # It fails until all shards are up.
  backoffLimit: 10
  template:
    metadata:
      labels:
        {{- include "epona.joinSelector" . | nindent 8 }}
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
            {{- if .Values.users.enabled }}
            {{- range $name, $key := dict "SHARD_ADMIN" "username" "EPONA_PASSWORD" "password" }}
            - name: {{ $name }}
              valueFrom:
                secretKeyRef:
                  name: {{ $.Values.users.adminSecret | quote }}
                  key: {{ $key }}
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
