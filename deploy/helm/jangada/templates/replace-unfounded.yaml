{{- /*
Lets "helm upgrade" correct a bad installation. A rolling update cannot: it waits until its first pod is ready, which needs the others.
Helm deletes whatever has the name of this hook, and then the hook, so the upgrade creates the StatefulSet and all its pods anew.
The volumes stay. Unchanged values replace nothing, because a pod may be in a long restore.
*/ -}}
{{- $name := include "jangada.name" . -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- if and $set (include "jangada.isUnfounded" .) (ne (dig "metadata" "annotations" "jangada.io/values" "" $set) (include "jangada.valuesChecksum" .)) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jangada.labels" (list . "placeholder") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
spec:
  serviceName: {{ $name }}-members
  replicas: 0
  selector:
    matchLabels:
      {{- include "jangada.selector" (list . "placeholder") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "jangada.selector" (list . "placeholder") | nindent 8 }}
    spec:
      {{- include "jangada.pod" . | nindent 6 }}
      containers:
        - name: placeholder
          {{- include "jangada.container" . | nindent 10 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
{{- end }}
