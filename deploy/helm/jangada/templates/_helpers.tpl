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
{{- with $root.Values.commonLabels }}
{{ toYaml . }}
{{- end }}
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

{{/* The host names of the first members, separated by commas. Takes (list $ COUNT). */}}
{{- define "jangada.memberHosts" -}}
{{- $root := first . -}}
{{- range $ordinal := until (int (last .)) -}}
{{- if $ordinal }},{{ end }}{{ include "jangada.name" $root }}-{{ $ordinal }}.{{ include "jangada.memberDomain" $root }}
{{- end -}}
{{- end }}

{{/* The first members, in the syntax of --initial-cluster. Takes (list $ COUNT). */}}
{{- define "jangada.initialCluster" -}}
{{- $root := first . -}}
{{- range $ordinal, $host := include "jangada.memberHosts" . | splitList "," -}}
{{- if $ordinal }},{{ end }}{{ splitList "." $host | first }}={{ include "jangada.scheme" $root }}://{{ $host }}:2380
{{- end -}}
{{- end }}

{{/* The value of "replicas" at the installation, which the immutable claim template records. */}}
{{- define "jangada.initialReplicas" -}}
{{- $count := .Values.initialReplicas | default .Values.replicas -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "jangada.name" .) -}}
{{- range .spec.volumeClaimTemplates -}}
{{- with dig "metadata" "annotations" "jangada.io/initial-cluster" "" . -}}
{{- $count = splitList "," . | len -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- int $count -}}
{{- end }}

{{/* Not empty in the upgrade of a release that has never had a leader, and has no ready pod. Stopping all its pods stops no service. */}}
{{- define "jangada.isUnfounded" -}}
{{- $name := include "jangada.name" . -}}
{{- $membership := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-membership" $name) -}}
{{- $ready := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "status" "readyReplicas" 0 -}}
{{- if and .Release.IsUpgrade $membership (not (hasKey ($membership.data | default dict) "founded")) (not $ready) }}true{{ end -}}
{{- end }}

{{- define "jangada.valuesChecksum" -}}
{{ list .Chart.Version .Values | toJson | sha256sum }}
{{- end }}

{{/* The mounts of every container of a member's pod. */}}
{{- define "jangada.memberMounts" -}}
- name: data
  mountPath: /var/lib/jangada
- name: tmp
  mountPath: /tmp
- name: scripts
  mountPath: /etc/jangada/scripts
  readOnly: true
- name: membership
  mountPath: /etc/jangada/membership
  readOnly: true
{{- if (.Values.continuousBackup | default dict).keySecretName }}
- name: backup-key
  mountPath: /etc/jangada/backup-key
  readOnly: true
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "jangada.serviceAccount" -}}
{{ (.Values.serviceAccount | default dict).existingName | default (include "jangada.name" .) }}
{{- end }}

{{/* The variables of every container of a member's pod. The server and a restore must agree on the member's identity. */}}
{{- define "jangada.memberEnv" -}}
- name: ETCD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
# A subdirectory, because the root of a volume may be open to all users and cannot be replaced by a restore.
- name: ETCD_DATA_DIR
  value: /var/lib/jangada/data
- name: ETCD_INITIAL_ADVERTISE_PEER_URLS
  value: {{ include "jangada.ownUrl" . }}:2380
- name: ETCD_INITIAL_CLUSTER_TOKEN
  value: {{ printf "%s.%s" (include "jangada.name" .) .Release.Namespace | quote }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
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
# A Service named etcd or jangada would otherwise add ETCD_* or JANGADA_* variables.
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
