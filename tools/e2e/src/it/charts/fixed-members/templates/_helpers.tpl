{{/* The name of the StatefulSet and of the client Service, and the prefix of all other names. */}}
{{- define "jangada.name" -}}
{{- ternary .Release.Name (printf "%s-jangada" .Release.Name) (contains "jangada" .Release.Name) -}}
{{- end }}

{{/* The labels that select the pods of one component. Takes (list $ COMPONENT). */}}
{{- define "jangada.selector" -}}
app.kubernetes.io/name: jangada
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* The labels of an object. Takes (list $ COMPONENT). */}}
{{- define "jangada.labels" -}}
{{- $root := first . -}}
{{ include "jangada.selector" . }}
app.kubernetes.io/managed-by: {{ $root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" }}
{{- end }}

{{- define "jangada.scheme" -}}
{{- if .Values.tls.secretName }}https{{ else }}http{{ end -}}
{{- end }}

{{/* The domain under which the headless Service publishes each member. */}}
{{- define "jangada.memberDomain" -}}
{{ include "jangada.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "jangada.serviceUrl" -}}
{{ include "jangada.scheme" . }}://{{ include "jangada.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:2379
{{- end }}

{{/* The URL of the member in this pod, without a port. Kubernetes expands the variable. */}}
{{- define "jangada.ownUrl" -}}
{{ include "jangada.scheme" . }}://$(ETCD_NAME).{{ include "jangada.memberDomain" . }}
{{- end }}

{{/* The host names of all members, separated by commas. */}}
{{- define "jangada.memberHosts" -}}
{{- range $ordinal := until (int .Values.replicas) -}}
{{- if $ordinal }},{{ end }}{{ include "jangada.name" $ }}-{{ $ordinal }}.{{ include "jangada.memberDomain" $ }}
{{- end -}}
{{- end }}

{{- define "jangada.initialCluster" -}}
{{- range $ordinal, $host := include "jangada.memberHosts" . | splitList "," -}}
{{- if $ordinal }},{{ end }}{{ splitList "." $host | first }}={{ include "jangada.scheme" $ }}://{{ $host }}:2380
{{- end -}}
{{- end }}

{{/* The settings that identify a member. The server and restore.sh must agree on them. */}}
{{- define "jangada.identityEnv" -}}
- name: ETCD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
- name: ETCD_DATA_DIR
  value: /var/lib/jangada/data
- name: ETCD_INITIAL_ADVERTISE_PEER_URLS
  value: {{ include "jangada.ownUrl" . }}:2380
- name: ETCD_INITIAL_CLUSTER
  value: {{ include "jangada.initialCluster" . }}
- name: ETCD_INITIAL_CLUSTER_TOKEN
  value: {{ printf "%s.%s" (include "jangada.name" .) .Release.Namespace | quote }}
{{- end }}

{{/* The variables, mount and volume that give the command line the client certificate of root. */}}
{{- define "jangada.clientTlsEnv" -}}
- name: ETCDCTL_CACERT
  value: /etc/jangada/client-tls/ca.crt
- name: ETCDCTL_CERT
  value: /etc/jangada/client-tls/tls.crt
- name: ETCDCTL_KEY
  value: /etc/jangada/client-tls/tls.key
{{- end }}

{{- define "jangada.clientTlsMount" -}}
- name: client-tls
  mountPath: /etc/jangada/client-tls
  readOnly: true
{{- end }}

{{- define "jangada.clientTlsVolume" -}}
- name: client-tls
  secret:
    secretName: {{ .Values.tls.clientSecretName | quote }}
    defaultMode: 0440
{{- end }}

{{- define "jangada.scriptsVolume" -}}
- name: scripts
  configMap:
    name: {{ include "jangada.name" . }}-scripts
    defaultMode: 0555
{{- end }}

{{- define "jangada.backupClaim" -}}
{{ .Values.backup.existingClaim | default (printf "%s-backup" (include "jangada.name" .)) }}
{{- end }}

{{/* The fields that all pods share. With jangada.container, they meet the Pod Security Standard "restricted". */}}
{{- define "jangada.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "jangada.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}
