{{- /* Refuses what values.schema.json cannot express or explain. Renders no object. */ -}}
{{- $name := include "jangada.name" . -}}

{{- if not .Values.image.repository -}}
{{- fail "image.repository is required: the image is in no public registry, so push it to yours and set its name" -}}
{{- end -}}

{{- /* A CronJob's name has at most 52 characters, and ours ends with "-backup". */ -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,44}$" $name) -}}
{{- fail (printf "the name %s must start with a letter and have at most 45 letters, digits and hyphens; choose another release name" $name) -}}
{{- end -}}

{{- if and .Values.tls.clientSecretName (not .Values.tls.secretName) -}}
{{- fail "tls.clientSecretName is set, but TLS is off; set tls.secretName too" -}}
{{- end -}}

{{- if and .Values.backup.enabled .Values.tls.secretName (not .Values.tls.clientSecretName) -}}
{{- fail "backups over TLS need the client certificate of root; set tls.clientSecretName" -}}
{{- end -}}

{{- /* The claims outlive "helm uninstall", so they are checked as well as the StatefulSet. */ -}}
{{- $claims := list (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name)) -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $claims = concat $claims (.spec.volumeClaimTemplates | default list) -}}
{{- end -}}
{{- $wanted := include "jangada.initialCluster" . -}}
{{- range $claims -}}
{{- $founded := dig "metadata" "annotations" "jangada.io/initial-cluster" $wanted . -}}
{{- if ne $founded $wanted -}}
{{- fail (printf "replicas, clusterDomain and whether TLS is on cannot be changed: the volumes belong to the members %s, but the values describe %s. Restore a backup into a new release instead" $founded $wanted) -}}
{{- end -}}
{{- end -}}
