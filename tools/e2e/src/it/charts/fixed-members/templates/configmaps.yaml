apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "jangada.name" . }}-bootstrap
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jangada.labels" (list . "member") | nindent 4 }}
data:
  initial-cluster-state: {{ .Values.initialClusterState }}
