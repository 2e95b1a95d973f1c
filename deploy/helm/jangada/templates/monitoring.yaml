{{- /* Both objects need the CRDs of the Prometheus Operator, so they are off by default. */ -}}
{{- $monitoring := .Values.monitoring | default dict -}}
{{- $name := include "jangada.name" . -}}
{{- $labels := mergeOverwrite (include "jangada.labels" (list . "member") | fromYaml) ($monitoring.labels | default dict) -}}
{{- /* The rules group by job, and releases in two namespaces may have one name. */ -}}
{{- $job := printf "%s/%s" .Release.Namespace $name -}}
{{- if $monitoring.serviceMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "jangada.selector" (list . "member") | nindent 6 }}
  endpoints:
    # Only the headless Service has this port. It also lists the members that are not ready.
    - port: metrics
      interval: {{ $monitoring.interval | default "15s" }}
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ quote $job }}
        # A pod's address changes at each restart.
        - action: replace
          targetLabel: instance
          sourceLabels: [__meta_kubernetes_pod_name]
{{- end }}
{{- if $monitoring.prometheusRule }}
{{- $rules := .Files.Get "files/alerts.yaml" }}
{{- if $monitoring.serviceMonitor }}
{{- /* Otherwise the rules of each release would fire for all releases. */}}
{{- $rules = replace `job=~".*jangada.*"` (printf "job=%q" $job) $rules }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  {{- $rules | nindent 2 }}
{{- end }}
