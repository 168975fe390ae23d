{{- include "epona.eachShard" (list . "epona.statefulset") -}}
{{- define "epona.statefulset" -}}
{{- include "epona.validate" . -}}
{{- $isCluster := gt (int .Values.replicas) 1 -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "epona.name" . }}
  {{- include "epona.metadata" (list .) | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ include "epona.name" . }}-nodes
  # No node is ready without a quorum, so starting them one by one would never end. Updates are still one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    {{- with .Values.updatePartition }}
    rollingUpdate:
      partition: {{ . }}
    {{- end }}
  selector:
    matchLabels:
      {{- include "epona.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "epona.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        # The configuration file is part of the revision: a container that a rolling update has not reached restarts with its
        # old settings. A ConfigMap would change for all pods at once, and Helm would delete one that is named by its hash.
        epona.io/config: {{ .Values.config | toJson }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      # The variables of this release's Services would start with EPONA_, like the settings.
      enableServiceLinks: false
      # A graceful shutdown waits for the final fsync. In maintenance, sleep ignores SIGTERM.
      terminationGracePeriodSeconds: {{ if .Values.maintenance }}1{{ else }}120{{ end }}
      {{- include "epona.podSettings" (list . "nodeSelector" "tolerations" "priorityClassName") | trim | nindent 6 }}
      {{- with include "epona.spread" . }}
      topologySpreadConstraints:
        {{- . | nindent 8 }}
      {{- end }}
      {{- if $isCluster }}
      {{- $sameRelease := dict "matchLabels" (include "epona.selector" . | fromYaml) }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $sameRelease }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.cluster.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            {{- list $term | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- list (dict "weight" 100 "podAffinityTerm" $term) | toYaml | nindent 12 }}
          {{- end }}
      {{- end }}
      containers:
        - name: epona
          image: {{ include "epona.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- if .Values.maintenance }}
          command: [sleep, infinity]
          {{- else }}
          # The scripts are part of the chart, so that they work with the image of an earlier release.
          command:
            - bash
            - -c
            - |
              {{- .Root.Files.Get "files/start.sh" | trim | nindent 14 }}
            - start.sh
          args:
            - "uri={{ include "epona.uri" . }} users={{ .Values.users.enabled }} permissions={{ .Values.users.permissions }}{{ if .Values.users.quotas }} quotas=true{{ end }}{{ if include "epona.sitePartner" . }} site=true{{ end }}"
            - {{ include "epona.secretVariables" . | quote }}
            {{- if $isCluster }}
            - --cluster-node=$(POD_INDEX)
            {{- end }}
          {{- end }}
          env:
            {{- if $isCluster }}
            - name: POD_INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            {{- end }}
            - name: EPONA_JAVA_OPTS
              value: {{ .Values.javaOptions | quote }}
            {{- range $name, $value := include "epona.settings" . | fromYaml }}
            - name: {{ $name }}
              value: {{ $value | quote }}
            {{- end }}
            {{- with include "epona.supervisorSecret" . }}
            - name: EPONA_SHARDS_USER
              valueFrom:
                secretKeyRef:
                  name: {{ . | quote }}
                  key: username
                  optional: true
            {{- end }}
            {{- with include "epona.siteSecret" . }}
            - name: EPONA_SITE_USER
              valueFrom:
                secretKeyRef:
                  name: {{ . | quote }}
                  key: username
            {{- end }}
            {{- if not .Shard }}
            # Tells start.sh whether the release has several shards.
            - name: SECOND_SHARD
              valueFrom:
                configMapKeyRef:
                  name: {{ include "epona.onShard" (list .Root "epona.uncheckedName" 1) }}
                  key: uri
                  optional: true
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: clients
              containerPort: 7667
            - name: probes
              containerPort: 7669
            {{- if include "epona.sitePartner" . }}
            - name: site
              containerPort: 7666
            {{- end }}
            {{- range $protocol, $port := include "epona.gateways" . | fromYaml }}
            - name: {{ $protocol }}
              containerPort: {{ $port }}
            {{- end }}
          {{- if not .Values.maintenance }}
          # The probe port opens before the journal is recovered, so a long recovery or resync restarts nothing.
          startupProbe:
            httpGet:
              path: /health/live
              port: probes
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet:
              path: /health/live
              port: probes
            periodSeconds: 15
            timeoutSeconds: 12
            failureThreshold: 4
          # Passes on the leader, and on a follower once it has caught up, also at a standby site. Rolling updates and evictions wait for it.
          readinessProbe:
            exec:
              command:
                - bash
                - -c
                - |
                  {{- .Root.Files.Get "files/ready.sh" | trim | nindent 18 }}
            periodSeconds: 3
            timeoutSeconds: 5
            failureThreshold: 2
          {{- end }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          terminationMessagePolicy: FallbackToLogsOnError
          # Secrets are mounted without subPath, which would not receive updates.
          volumeMounts:
            - name: data
              mountPath: /var/lib/epona
            - name: tmp
              mountPath: /tmp
            - name: config
              mountPath: /etc/epona/config
              readOnly: true
            {{- range $kind := list "users" "tls" }}
            {{- if (get $.Values $kind).enabled }}
            - name: {{ $kind }}
              mountPath: /etc/epona/{{ $kind }}
              readOnly: true
            {{- end }}
            {{- end }}
            {{- if include "epona.supervisorSecret" . }}
            - name: supervisor
              mountPath: /etc/epona/supervisor
              readOnly: true
            {{- end }}
            {{- if include "epona.siteSecret" . }}
            - name: site
              mountPath: /etc/epona/site
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          downwardAPI:
            items:
              - path: epona.properties
                fieldRef:
                  fieldPath: metadata.annotations['epona.io/config']
        {{- range $kind := list "users" "tls" }}
        {{- if (get $.Values $kind).enabled }}
        - name: {{ $kind }}
          secret:
            secretName: {{ (get $.Values $kind).secret | quote }}
            # 0440, since YAML versions disagree on octal numbers.
            defaultMode: 288
        {{- end }}
        {{- end }}
        {{- with include "epona.supervisorSecret" . }}
        - name: supervisor
          secret:
            secretName: {{ . | quote }}
            defaultMode: 288
            optional: true
        {{- end }}
        {{- with include "epona.siteSecret" . }}
        - name: site
          secret:
            secretName: {{ . | quote }}
            defaultMode: 288
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size | quote }}
{{- end }}
