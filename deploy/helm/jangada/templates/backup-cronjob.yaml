{{- if .Values.backup.enabled -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "jangada.name" . }}-backup
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jangada.labels" (list . "backup") | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: {{ int .Values.backup.timeoutSeconds }}
      template:
        metadata:
          labels:
            {{- include "jangada.selector" (list . "backup") | nindent 12 }}
            {{- with .Values.commonLabels }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        spec:
          {{- include "jangada.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "jangada.container" . | nindent 14 }}
              command: [/etc/jangada/scripts/backup.sh, /backups, {{ int .Values.backup.keep | quote }}]
              env:
                - name: ETCDCTL_ENDPOINTS
                  value: {{ include "jangada.serviceUrl" . }}
                {{- if .Values.tls.clientSecretName }}
                {{- include "jangada.clientTlsEnv" . | nindent 16 }}
                {{- end }}
                {{- with .Values.backup.passwordSecretName }}
                - name: ETCDCTL_USER
                  valueFrom:
                    secretKeyRef:
                      name: {{ quote . }}
                      key: username
                - name: ETCDCTL_PASSWORD
                  valueFrom:
                    secretKeyRef:
                      name: {{ quote . }}
                      key: password
                {{- end }}
              resources:
                {{- toYaml .Values.backup.resources | nindent 16 }}
              volumeMounts:
                - name: backups
                  mountPath: /backups
                - name: tmp
                  mountPath: /tmp
                - name: scripts
                  mountPath: /etc/jangada/scripts
                  readOnly: true
                {{- if .Values.tls.clientSecretName }}
                {{- include "jangada.clientTlsMount" . | nindent 16 }}
                {{- end }}
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: {{ include "jangada.backupClaim" . | quote }}
            - name: tmp
              emptyDir: {}
            {{- include "jangada.scriptsVolume" . | nindent 12 }}
            {{- if .Values.tls.clientSecretName }}
            {{- include "jangada.clientTlsVolume" . | nindent 12 }}
            {{- end }}
{{- end }}
