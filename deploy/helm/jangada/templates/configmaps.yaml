# In the pod template, a change of these would restart all members.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "jangada.name" . }}-bootstrap
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jangada.labels" (list . "member") | nindent 4 }}
data:
  initial-cluster-state: {{ .Values.initialClusterState }}
  # The members that restore.sh creates.
  initial-cluster: {{ include "jangada.initialCluster" (list . .Values.replicas) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "jangada.name" . }}-scripts
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jangada.labels" (list . "backup") | nindent 4 }}
data:
  {{- (.Files.Glob "files/*.sh").AsConfig | nindent 2 }}
