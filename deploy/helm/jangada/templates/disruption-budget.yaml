{{- if gt (int .Values.replicas) 1 -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "jangada.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jangada.labels" (list . "member") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "jangada.selector" (list . "member") | nindent 6 }}
{{- end }}
