
image:
  repository: ""
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

replicas: 3

clusterDomain: cluster.local

initialClusterState: new

maxClusterVersion: null

autoCompactionRetention: 1h

extraArgs: []

javaOptions: ""

resources:
  requests:
    cpu: 500m
  limits:
    memory: 1Gi

persistence:
  size: 8Gi
  storageClass: ""

tls:
  secretName: ""
  clientSecretName: ""

antiAffinity:
  mode: required
  topologyKey: kubernetes.io/hostname

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

nodeSelector: {}
tolerations: []

podAnnotations: {}
priorityClassName: ""

backup:
  enabled: false
  schedule: "0 * * * *"
  keep: 24
  timeoutSeconds: 1800
  existingClaim: ""
  size: 20Gi
  storageClass: ""
  passwordSecretName: ""
  reader: false
  resources:
    requests:
      cpu: 100m
    limits:
      memory: 1Gi

restore:
  enabled: false
