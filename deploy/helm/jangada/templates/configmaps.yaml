# The state changes while a member is being replaced. In the pod template, that would restart the others and cost the quorum.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "jangada.name" . }}-bootstrap
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jangada.labels" (list . "member") | nindent 4 }}
data:
  initial-cluster-state: {{ .Values.initialClusterState }}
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
