{{- $name := include "jangada.name" . -}}
{{- $scheme := include "jangada.scheme" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jangada.labels" (list . "member") | nindent 4 }}
spec:
  serviceName: {{ $name }}-members
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 30
  selector:
    matchLabels:
      {{- include "jangada.selector" (list . "member") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "jangada.selector" (list . "member") | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "jangada.pod" . | nindent 6 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- $term := dict "topologyKey" .Values.antiAffinity.topologyKey "labelSelector" (dict "matchLabels" (include "jangada.selector" (list . "member") | fromYaml)) }}
          {{- if eq .Values.antiAffinity.mode "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            {{- list $term | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                {{- toYaml $term | nindent 16 }}
          {{- end }}
      {{- if .Values.restore.enabled }}
      initContainers:
        - name: restore
          {{- include "jangada.container" . | nindent 10 }}
          command: [/etc/jangada/scripts/await-restore.sh]
          env:
            {{- include "jangada.identityEnv" . | nindent 12 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/jangada
            - name: tmp
              mountPath: /tmp
            - name: scripts
              mountPath: /etc/jangada/scripts
              readOnly: true
      {{- end }}
      containers:
        - name: jangada
          {{- include "jangada.container" . | nindent 10 }}
          args:
            - server
            - --listen-client-urls={{ $scheme }}://0.0.0.0:2379
            - --advertise-client-urls={{ include "jangada.ownUrl" . }}:2379
            - --listen-peer-urls={{ $scheme }}://0.0.0.0:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --auto-compaction-retention={{ .Values.autoCompactionRetention }}
            {{- with .Values.maxClusterVersion }}
            - --max-cluster-version={{ int . }}
            {{- end }}
            {{- if .Values.tls.secretName }}
            - --tls-min-version=TLS1.3
            - --peer-cert-allowed-hostname={{ include "jangada.memberHosts" . }}
            {{- range list "--" "--peer-" }}
            - {{ . }}client-cert-auth
            - {{ . }}trusted-ca-file=/etc/jangada/tls/ca.crt
            - {{ . }}cert-file=/etc/jangada/tls/tls.crt
            - {{ . }}key-file=/etc/jangada/tls/tls.key
            {{- end }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            {{- include "jangada.identityEnv" . | nindent 12 }}
            - name: ETCD_INITIAL_CLUSTER_STATE
              valueFrom:
                configMapKeyRef:
                  name: {{ $name }}-bootstrap
                  key: initial-cluster-state
            - name: JANGADA_JAVA_OPTS
              value: {{ printf "-Dsun.net.inetaddr.ttl=2 %s" .Values.javaOptions | trim | quote }}
            - name: ETCDCTL_ENDPOINTS
              value: {{ include "jangada.ownUrl" . }}:2379
            {{- if .Values.tls.clientSecretName }}
            {{- include "jangada.clientTlsEnv" . | nindent 12 }}
            {{- end }}
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
          startupProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 360
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/jangada
            - name: tmp
              mountPath: /tmp
            {{- if .Values.tls.secretName }}
            - name: tls
              mountPath: /etc/jangada/tls
              readOnly: true
            {{- end }}
            {{- if .Values.tls.clientSecretName }}
            {{- include "jangada.clientTlsMount" . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with .Values.tls.secretName }}
        - name: tls
          secret:
            secretName: {{ quote . }}
            defaultMode: 0440
        {{- end }}
        {{- if .Values.tls.clientSecretName }}
        {{- include "jangada.clientTlsVolume" . | nindent 8 }}
        {{- end }}
        {{- if .Values.restore.enabled }}
        {{- include "jangada.scriptsVolume" . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        annotations:
          jangada.io/initial-cluster: {{ include "jangada.initialCluster" . }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
