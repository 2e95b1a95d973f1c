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

{{- $continuous := .Values.continuousBackup | default dict -}}
{{- $restore := .Values.restore -}}
{{- range $key, $target := dict "continuousBackup.to" $continuous.to "restore.from" $restore.from -}}
{{- if and (hasPrefix "/" ($target | default "")) (not $continuous.existingClaim) -}}
{{- fail (printf "%s is a directory; set continuousBackup.existingClaim to a claim that all members can mount" $key) -}}
{{- end -}}
{{- end -}}

{{- if and (or $restore.toTime $restore.toRevision $restore.extraArgs) (not $restore.from) -}}
{{- fail "restore.toTime, restore.toRevision and restore.extraArgs need restore.from" -}}
{{- end -}}

{{- if and $restore.toTime $restore.toRevision -}}
{{- fail "set either restore.toTime or restore.toRevision, not both" -}}
{{- end -}}

{{- $standby := .Values.standby | default dict -}}
{{- if and $standby.endpoints (or $restore.enabled $restore.from) -}}
{{- fail "a standby starts empty and copies its source; remove either standby.endpoints or the values of restore" -}}
{{- end -}}

{{- if and .Values.maxClusterVersion (lt (int .Values.maxClusterVersion) 4) -}}
{{- fail "maxClusterVersion must be at least 4; remove the hold under 0.8.0 first, or omit the value and upgrade with all members stopped" -}}
{{- end -}}

{{- range $standby.endpoints -}}
{{- if and (hasPrefix "http://" .) (or $standby.caSecretName $standby.clientSecretName) -}}
{{- fail (printf "standby.caSecretName and standby.clientSecretName have no effect on %s; use https" .) -}}
{{- end -}}
{{- end -}}

{{- with .Values.serviceAccount -}}
{{- if and .existingName .annotations -}}
{{- fail "serviceAccount.annotations has no effect with serviceAccount.existingName; annotate that account yourself" -}}
{{- end -}}
{{- end -}}

{{- range $label := keys (.Values.commonLabels | default dict) (.Values.podLabels | default dict) ((.Values.monitoring | default dict).labels | default dict) -}}
{{- if regexMatch "^(app.kubernetes.io/(name|instance|component|managed-by)|helm.sh/chart)$" $label -}}
{{- fail (printf "the chart sets the label %s; remove it from commonLabels, podLabels and monitoring.labels" $label) -}}
{{- end -}}
{{- end -}}

{{- range .Values.extraEnv -}}
{{- if regexMatch "^(ETCD_(NAME|DATA_DIR|INITIAL_(CLUSTER.*|ADVERTISE_PEER_URLS)|FORCE_NEW_CLUSTER)|ETCDCTL_ENDPOINTS|JANGADA_(JAVA_OPTS|MEMBERSHIP_DIR))$" .name -}}
{{- fail (printf "the chart sets the variable %s; remove it from extraEnv" .name) -}}
{{- end -}}
{{- end -}}

{{- if hasKey (.Values.podAnnotations | default dict) "jangada.io/force-new-cluster" -}}
{{- fail "jangada.io/force-new-cluster in podAnnotations would make each member a cluster of its own; annotate one pod instead" -}}
{{- end -}}

{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- if not (include "jangada.isUnfounded" .) -}}
{{- /* A claim outlives "helm uninstall", but its annotation does not follow the correction of a bad installation. */ -}}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) -}}
{{- $advice := printf "If the volume has never worked under that name, run: kubectl -n %s annotate pvc data-%s-0 jangada.io/initial-cluster-" .Release.Namespace $name -}}
{{- with $set.spec -}}
{{- $claim = .volumeClaimTemplates | default list | first | default dict -}}
{{- $advice = "For a domain that was wrong from the start, see docs/operate/kubernetes-recovery.md" -}}
{{- end -}}
{{- $wanted := include "jangada.initialCluster" (list . 1) -}}
{{- $founded := dig "metadata" "annotations" "jangada.io/initial-cluster" $wanted $claim | splitList "," | first -}}
{{- if ne $founded $wanted -}}
{{- fail (printf "clusterDomain and whether TLS is on cannot be changed: the first volume belongs to the member %s, but the values describe %s. Restore a backup into a new release instead. %s" $founded $wanted $advice) -}}
{{- end -}}
{{- end -}}

{{- /* A pod of an earlier chart neither adds members nor stays for its own removal. */ -}}
{{- if and $set (ne (int $set.spec.replicas) (int .Values.replicas)) -}}
{{- range until (int $set.spec.replicas) -}}
{{- with lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name .) -}}
{{- if not (contains "--kubernetes-statefulset" (toJson .spec.containers)) -}}
{{- fail (printf "replicas cannot be changed while %s runs from an earlier chart; upgrade with replicas=%d first, and wait for the rollout" .metadata.name (int $set.spec.replicas)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
