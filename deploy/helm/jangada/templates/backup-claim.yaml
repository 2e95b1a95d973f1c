{{- if and .Values.backup.enabled (not .Values.backup.existingClaim) -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "jangada.backupClaim" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jangada.labels" (list . "backup") | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.backup.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.backup.size }}
{{- end }}
