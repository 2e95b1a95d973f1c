{{- $name := include "jangada.name" . -}}
{{- $scheme := include "jangada.scheme" . -}}
{{- /* "helm upgrade --reuse-values" lacks the values that an earlier chart did not have. */ -}}
{{- $continuous := .Values.continuousBackup | default dict -}}
{{- $standby := .Values.standby | default dict -}}
{{- $hasSourceSecrets := or $standby.caSecretName $standby.clientSecretName $standby.passwordSecretName -}}
{{- $restore := .Values.restore -}}
{{- $restores := or $restore.enabled $restore.from -}}
{{- $writesClaim := hasPrefix "/" ($continuous.to | default "") -}}
{{- $readsClaim := hasPrefix "/" ($restore.from | default "") -}}
{{- $keyFlag := "--backup-key-file=/etc/jangada/backup-key/backup.keys" -}}
{{- /* A probe without its own grace period would give a hung member that of the pod. */ -}}
{{- $startup := mergeOverwrite (dict "periodSeconds" 5 "timeoutSeconds" 5 "failureThreshold" 360 "terminationGracePeriodSeconds" 10) (.Values.startupProbe | default dict) -}}
{{- $liveness := mergeOverwrite (dict "periodSeconds" 10 "timeoutSeconds" 10 "failureThreshold" 6 "terminationGracePeriodSeconds" 10) (.Values.livenessProbe | default dict) -}}
{{- $readiness := mergeOverwrite (dict "periodSeconds" 5 "timeoutSeconds" 5 "failureThreshold" 3) (.Values.readinessProbe | default dict) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jangada.labels" (list . "member") | nindent 4 }}
  annotations:
    jangada.io/values: {{ include "jangada.valuesChecksum" . | quote }}
spec:
  serviceName: {{ $name }}-members
  replicas: {{ .Values.replicas }}
  # No member is ready before a majority runs, so an ordered start would wait for the first one forever.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # Time for DNS caches to forget a replaced pod's old address before the next member stops.
  minReadySeconds: 30
  selector:
    matchLabels:
      {{- include "jangada.selector" (list . "member") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "jangada.selector" (list . "member") | nindent 8 }}
        {{- with merge (dict) (.Values.podLabels | default dict) (.Values.commonLabels | default dict) }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        {{- mergeOverwrite (dict "kubectl.kubernetes.io/default-container" "jangada") (.Values.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      {{- include "jangada.pod" . | nindent 6 }}
      serviceAccountName: {{ include "jangada.serviceAccount" . | quote }}
      # A pod that is scaled away votes until the leader has removed it. Any other stops within seconds.
      terminationGracePeriodSeconds: 3600
      # Otherwise each container has its own process 1, which loses a SIGTERM that arrives before its handler, and which no hook can kill.
      shareProcessNamespace: true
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
      initContainers:
        {{- if $restores }}
        - name: restore
          {{- include "jangada.container" . | nindent 10 }}
          {{- if $restore.from }}
          command:
            - /etc/jangada/scripts/restore-from.sh
            - /etc/jangada/membership/founded
            - {{ printf "--from=%s" $restore.from | quote }}
            {{- with $restore.toTime }}
            - {{ printf "--to-time=%s" . | quote }}
            {{- end }}
            {{- with $restore.toRevision }}
            - --to-revision={{ int64 . }}
            {{- end }}
            {{- if $continuous.keySecretName }}
            - {{ $keyFlag }}
            {{- end }}
            {{- range $restore.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- with $continuous.credentialsSecretName }}
          envFrom:
            - secretRef:
                name: {{ quote . }}
          {{- end }}
          {{- else }}
          command: [/etc/jangada/scripts/await-restore.sh, /etc/jangada/membership/founded]
          {{- end }}
          env:
            {{- include "jangada.memberEnv" . | nindent 12 }}
            - name: ETCD_INITIAL_CLUSTER
              valueFrom:
                configMapKeyRef:
                  name: {{ $name }}-bootstrap
                  key: initial-cluster
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            {{- include "jangada.memberMounts" . | nindent 12 }}
            {{- if $readsClaim }}
            - name: continuous-backup
              mountPath: /backups
              readOnly: true
            {{- end }}
        {{- end }}
        # Keeps the member from starting while the operator's ConfigMap names its pod. An init container has no probes.
        - name: maintenance
          {{- include "jangada.container" . | nindent 10 }}
          # Not among the scripts, which a rollback of the chart replaces before it replaces the pods.
          command:
            - bash
            - -c
            - |
              [[ -e $0 ]] || exit 0
              echo "the member does not start while the ConfigMap {{ $name }}-maintenance has the key $ETCD_NAME"
              while [[ -e $0 ]]; do sleep 1; done
            - /etc/jangada/maintenance/$(ETCD_NAME)
          # With the credentials and the claim, "jangada recover" can compare the volume with the continuous backup.
          {{- if and $continuous.to $continuous.credentialsSecretName }}
          envFrom:
            - secretRef:
                name: {{ quote $continuous.credentialsSecretName }}
          {{- end }}
          env:
            {{- include "jangada.memberEnv" . | nindent 12 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            {{- include "jangada.memberMounts" . | nindent 12 }}
            - name: maintenance
              mountPath: /etc/jangada/maintenance
              readOnly: true
            {{- if $writesClaim }}
            - name: continuous-backup
              mountPath: /backups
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
            # The kubelet has no client certificate, and probes must not queue behind clients.
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --kubernetes-statefulset={{ .Release.Namespace }}/{{ $name }}
            - --kubernetes-credentials=/etc/jangada/kubernetes
            {{- with $continuous.to }}
            - {{ printf "--backup-to=%s" . | quote }}
            {{- if $continuous.keySecretName }}
            - {{ $keyFlag }}
            {{- end }}
            {{- with $continuous.retention }}
            - --backup-retention={{ . }}
            {{- end }}
            {{- with $continuous.fullInterval }}
            - --backup-full-interval={{ . }}
            {{- end }}
            {{- end }}
            {{- with $standby.endpoints }}
            - {{ join "," . | printf "--follow=%s" | quote }}
            {{- end }}
            {{- if $standby.caSecretName }}
            - --follow-cacert=/etc/jangada/source/ca.crt
            {{- end }}
            {{- if $standby.clientSecretName }}
            - --follow-cert=/etc/jangada/source/tls.crt
            - --follow-key=/etc/jangada/source/tls.key
            {{- end }}
            {{- if $standby.passwordSecretName }}
            - --follow-password-file=/etc/jangada/source/password
            {{- end }}
            - --auto-compaction-retention={{ .Values.autoCompactionRetention }}
            {{- with .Values.maxClusterVersion }}
            - --max-cluster-version={{ int . }}
            {{- end }}
            {{- if .Values.tls.secretName }}
            # Not --secure, which would demand a client certificate from the probes too.
            - --tls-min-version=TLS1.3
            # Otherwise a client's certificate from the same CA would pass as a member's. All seven, so that scaling restarts no pod.
            - --peer-cert-allowed-hostname={{ include "jangada.memberHosts" (list . 7) }}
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
          {{- if and $continuous.to $continuous.credentialsSecretName }}
          envFrom:
            - secretRef:
                name: {{ quote $continuous.credentialsSecretName }}
          {{- end }}
          env:
            {{- include "jangada.memberEnv" . | nindent 12 }}
            - name: ETCD_INITIAL_CLUSTER_STATE
              valueFrom:
                configMapKeyRef:
                  name: {{ $name }}-bootstrap
                  key: initial-cluster-state
            # A member reads this copy of the ConfigMap if it starts while the API is unreachable.
            - name: JANGADA_MEMBERSHIP_DIR
              value: /etc/jangada/membership
            # An annotation applies to one pod, and ends with it.
            - name: ETCD_FORCE_NEW_CLUSTER
              valueFrom:
                fieldRef:
                  fieldPath: metadata.annotations['jangada.io/force-new-cluster']
            # A replaced pod has a new address, and by default the JVM remembers the old one for 30 seconds.
            - name: JANGADA_JAVA_OPTS
              value: {{ printf "-Dsun.net.inetaddr.ttl=2 %s" .Values.javaOptions | trim | quote }}
            {{- with $standby.passwordSecretName }}
            - name: ETCD_FOLLOW_USER
              valueFrom:
                secretKeyRef:
                  name: {{ quote . }}
                  key: username
            {{- end }}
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
          # Only readiness depends on the quorum: a restart cannot bring a quorum back, and delays its return.
          # The port opens after the pod has been added and its snapshot loaded, for which a member gets 30 minutes.
          startupProbe:
            httpGet:
              path: /livez
              port: metrics
            {{- toYaml $startup | nindent 12 }}
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            {{- toYaml $liveness | nindent 12 }}
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            {{- toYaml $readiness | nindent 12 }}
          lifecycle:
            preStop:
              exec:
                command:
                  - /etc/jangada/scripts/kill-if-hung.sh
                  - {{ .Release.Namespace }}/{{ $name }}
                  - {{ mul $liveness.periodSeconds $liveness.failureThreshold | quote }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            {{- include "jangada.memberMounts" . | nindent 12 }}
            - name: kubernetes
              mountPath: /etc/jangada/kubernetes
              readOnly: true
            {{- if $hasSourceSecrets }}
            - name: source
              mountPath: /etc/jangada/source
              readOnly: true
            {{- end }}
            {{- if $writesClaim }}
            - name: continuous-backup
              mountPath: /backups
            {{- end }}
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
        - name: kubernetes
          projected:
            sources:
              # The token has to outlast the grace period, in which the kubelet may not renew it.
              - serviceAccountToken:
                  path: token
                  expirationSeconds: 86400
              - configMap:
                  name: kube-root-ca.crt
        {{- if $hasSourceSecrets }}
        - name: source
          projected:
            defaultMode: 0440
            sources:
              {{- range $value, $files := dict "caSecretName" (list "ca.crt") "clientSecretName" (list "tls.crt" "tls.key") "passwordSecretName" (list "password") }}
              {{- with get $standby $value }}
              - secret:
                  name: {{ quote . }}
                  items:
                    {{- range $files }}
                    - key: {{ . }}
                      path: {{ . }}
                    {{- end }}
              {{- end }}
              {{- end }}
        {{- end }}
        {{- if or $writesClaim $readsClaim }}
        - name: continuous-backup
          persistentVolumeClaim:
            claimName: {{ quote $continuous.existingClaim }}
        {{- end }}
        {{- with .Values.tls.secretName }}
        - name: tls
          secret:
            secretName: {{ quote . }}
            defaultMode: 0440
        {{- end }}
        {{- if .Values.tls.clientSecretName }}
        {{- include "jangada.clientTlsVolume" . | nindent 8 }}
        {{- end }}
        {{- with $continuous.keySecretName }}
        - name: backup-key
          secret:
            secretName: {{ quote . }}
            defaultMode: 0440
        {{- end }}
        {{- include "jangada.scriptsVolume" . | nindent 8 }}
        - name: maintenance
          configMap:
            name: {{ $name }}-maintenance
            optional: true
        - name: membership
          configMap:
            name: {{ $name }}-membership
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        annotations:
          # checks.yaml compares this with the values. The field is immutable, so the API server also refuses
          # a change that was rendered without access to the cluster.
          jangada.io/initial-cluster: {{ include "jangada.initialCluster" (list . (include "jangada.initialReplicas" .)) }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
