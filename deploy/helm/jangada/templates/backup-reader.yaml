{{- if .Values.backup.reader -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "jangada.name" . }}-backup-reader
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jangada.labels" (list . "backup-reader") | nindent 4 }}
spec:
  {{- include "jangada.pod" . | nindent 2 }}
  # As process 1, sleep ignores SIGTERM.
  terminationGracePeriodSeconds: 1
  containers:
    - name: reader
      {{- include "jangada.container" . | nindent 6 }}
      command: [sleep, infinity]
      resources:
        {{- toYaml .Values.backup.resources | nindent 8 }}
      volumeMounts:
        - name: backups
          mountPath: /backups
          readOnly: true
  volumes:
    - name: backups
      persistentVolumeClaim:
        claimName: {{ include "jangada.backupClaim" . | quote }}
{{- end }}
