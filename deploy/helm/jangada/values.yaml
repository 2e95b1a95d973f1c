# docs/operate/containers.md describes the chart. values.schema.json rejects unknown keys and invalid values.

image:
  # Required: the repository to which you pushed the image, such as registry.example.com/jangada. It is in no public registry.
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets for the registry.
  pullSecrets: []

# Number of members: 1, 3, 5 or 7. A change adds or removes members one at a time, and restarts no pod.
replicas: 3

# Only for "helm template" and tools that use it, which cannot look it up: the value of replicas at the installation.
# Set it before you change replicas, and then leave it.
initialReplicas: null

# DNS domain of the Kubernetes cluster. It can be corrected until the members have founded their cluster.
clusterDomain: cluster.local

# With "new", the pods found a cluster once, at the installation. With "existing" they never do. Changing it restarts no pod.
initialClusterState: new

# Holds the cluster version at 4 or 5 (--max-cluster-version), so that an upgrade can be rolled back.
# With null, the version rises once all members run the new release.
maxClusterVersion: null

# History to keep (--auto-compaction-retention). Use "0" if a client compacts, as the Kubernetes API server does.
autoCompactionRetention: 1h

# Further server flags, such as --log-format=json.
extraArgs: []

# Further JVM options for the members, separated by spaces.
javaOptions: ""

# The memory limit is required: a member takes it as its memory budget, at least 256Mi. Kubernetes requests the same amount.
# A CPU limit is not advised, because a throttled leader misses its heartbeats.
resources:
  requests:
    cpu: 500m
  limits:
    memory: 1Gi

# Each member's volume. Kubernetes refuses to change these; docs/operate/containers.md has the steps for growing a volume.
persistence:
  size: 8Gi
  # The default is the cluster's default class.
  storageClass: ""

tls:
  # Secret with ca.crt, tls.crt and tls.key of the members. Setting it makes clients and peers use TLS with certificates.
  # TLS cannot be turned on or off once the cluster is founded.
  secretName: ""
  # Secret with ca.crt, tls.crt and tls.key of the client "root". Backups need it, and "kubectl exec POD -- jangada" uses it.
  clientSecretName: ""

antiAffinity:
  # With "required", no two members share a value of the topology key. Use "preferred" if there are fewer nodes than members.
  mode: required
  topologyKey: kubernetes.io/hostname

# For all pods. Set runAsUser, runAsGroup and fsGroup to null where the platform assigns them.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise every mount would open the data directory to the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# For all pods.
nodeSelector: {}
tolerations: []

# For all objects and pods, except the members' claims.
commonLabels: {}

# For the members' pods.
podLabels: {}
podAnnotations: {}
priorityClassName: ""

# For all containers of the members' pods, in the syntax of Kubernetes, such as [{name: HTTPS_PROXY, value: "http://proxy:3128"}].
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Each probe takes initialDelaySeconds and the keys whose defaults stand above it, with numbers up to 86400.
# periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 360, terminationGracePeriodSeconds: 10
startupProbe: {}
# periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 6, terminationGracePeriodSeconds: 10
livenessProbe: {}
# periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 3
readinessProbe: {}

# The members' account, with which they read the number of replicas and update the ConfigMap NAME-membership.
serviceAccount:
  # Name of an account of your own. Without it the chart creates one.
  existingName: ""
  # For the account that the chart creates, such as eks.amazonaws.com/role-arn for S3.
  annotations: {}
  # With false, an administrator has to create the Role and the RoleBinding of templates/membership.yaml.
  createRole: true

# Objects for the Prometheus Operator, whose CRDs must be installed.
monitoring:
  # Scrapes all members, as the job NAMESPACE/NAME.
  serviceMonitor: false
  interval: 15s
  # The alerts of files/alerts.yaml. With serviceMonitor, they watch only this release.
  prometheusRule: false
  # The labels by which your Prometheus selects both, such as {release: kube-prometheus-stack}.
  labels: {}

# Makes a new cluster a read-only standby of an etcd or a Jangada. A primary needs only the Secrets, to follow its standby after a switchover.
standby:
  # The client URLs of the source's members (--follow), such as [https://etcd-0.example.com:2379].
  endpoints: []
  # Secret with ca.crt, which verifies the source (--follow-cacert). The default is the JDK's authorities.
  caSecretName: ""
  # Secret with tls.crt and tls.key of a client of the source (--follow-cert, --follow-key).
  clientSecretName: ""
  # Secret with the keys username and password, of a user of the source with the role root (--follow-user).
  passwordSecretName: ""

# A full backup and the changes since, from which any moment can be restored.
continuousBackup:
  # s3://BUCKET/PREFIX, or /backups or a directory in it (--backup-to). Empty turns it off.
  to: ""
  # How far back every moment stays restorable (--backup-retention), such as 36h or 7d.
  retention: 168h
  # Time between full backups (--backup-full-interval).
  fullInterval: 24h
  # For a directory: a PersistentVolumeClaim that all members can mount (ReadWriteMany). It appears at /backups.
  existingClaim: ""
  # For S3: a Secret whose keys become variables, such as AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION.
  credentialsSecretName: ""
  # A Secret with the file backup.keys, which encrypts this backup and decrypts restore.from (--backup-key-file).
  keySecretName: ""

# Backup files, written by a CronJob.
backup:
  enabled: false
  # A cron schedule, in UTC.
  schedule: "0 * * * *"
  # Number of backups to keep. Older ones are deleted only after a new one has been verified.
  keep: 24
  # A backup that takes longer fails, so that it does not block the following ones.
  timeoutSeconds: 1800
  # Name of a PersistentVolumeClaim of your own. Without it the chart creates one, which "helm uninstall" keeps.
  existingClaim: ""
  # Room for keep + 1 backups.
  size: 20Gi
  storageClass: ""
  # Secret with the keys username and password, of a user with the role root. For a cluster with authentication and without TLS.
  passwordSecretName: ""
  # Runs an idle pod that mounts the backups, so that "kubectl exec" can copy one out.
  reader: false
  resources:
    requests:
      cpu: 100m
    limits:
      memory: 1Gi

# These apply only until the cluster exists, so they can stay. A pod that loses its volume later rejoins.
restore:
  # Founds the cluster from a continuous backup, or from one timeline in it. It uses the claim and the Secrets of continuousBackup.
  from: ""
  # The moment: a time with a zone, such as "2030-01-31T12:00:00Z", or a revision. The default is the newest.
  toTime: ""
  toRevision: null
  # Further flags for "jangada snapshot restore", such as --keep-revisions.
  extraArgs: []
  # Without "from", makes each member with an empty volume wait until a backup file has been restored into it.
  enabled: false
