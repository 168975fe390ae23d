# See docs/operations/kubernetes.md. A parent chart can also set "enabled", for use as "condition: epona.enabled".

# 1 for a single broker; 3, 5 or 7 for a cluster. An upgrade cannot change it.
replicas: 3

# The number of shards, each with so many replicas. An upgrade can raise it.
shards: 1

image:
  # Required: the image that you have built from the archive's Containerfile.
  repository: ""
  # By default, the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

users:
  # false gives full access to everyone who can reach the client port.
  enabled: true
  # Required if enabled: a Secret with the key users.txt.
  secret: ""
  # Whether that Secret also has a permissions file, with the key rights.txt.
  permissions: false
  # Whether it also has a quota file, with the key quotas.txt.
  quotas: false
  # Required for several shards: a Secret with the keys username and password of an administrator, who joins them.
  adminSecret: ""
  # A Secret with the same keys, for the user as whom the shards log in to each other. If empty, adminSecret.
  supervisorSecret: ""

tls:
  # false leaves the traffic of clients and between nodes in plaintext.
  enabled: true
  # Required if enabled: a Secret with the keys tls.crt and tls.key, and for a cluster, several shards or a second site ca.crt.
  secret: ""

site:
  # Enables a standby site: the nodes of the other site, each as HOST:7666. SHARD stands for the number of a shard.
  partner: []
  # true at the site that starts as the standby, which is seeded with replicas: 1. It need not change after a switchover.
  standby: false
  # Required with users: a Secret with the keys username and password, with which this site logs in to the other.
  secret: ""

amqp:
  # Serves AMQP 1.0 clients on port 5672, with the same users and TLS.
  enabled: false

stomp:
  # Serves STOMP clients on port 61613, over TCP and WebSocket, with the same users and TLS.
  enabled: false
  # The web pages that may open a WebSocket, such as https://shop.example.com, or "*" for all; empty: pages of the same host.
  origins: []

# Further settings, as in a configuration file. The chart sets host, port, data, users, rights, quotas, probe.*, amqp.*, stomp.*, the
# certificates, and cluster.members, cluster.node and cluster.mtu.
config: ""

# true runs the pods with their volumes but without a broker, for epona restore and the journal tools. To switch it,
# uninstall the release and install it again.
maintenance: false

# An upgrade replaces only the pods with this number or a higher one. The others keep their revision even if they are recreated.
updatePartition: 0

# error, warn, info, debug or trace.
logLevel: info

# Further environment variables, as in a container's env.
extraEnv: []

# Further volumes of the pods, and their mounts in the broker's container, such as for the truststore of an LDAP server.
extraVolumes: []
extraVolumeMounts: []

# JVM options. The rest of the memory limit is for direct memory, replication buffers and the page cache.
javaOptions: -XX:MaxRAMPercentage=40

resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    memory: 2Gi

storage:
  # An upgrade alone cannot change this; see "Grow the volumes" in docs/operations/kubernetes.md.
  size: 20Gi
  # By default, the default storage class. It must be block storage or a local disk, not a network file system.
  className: ""

service:
  # The type of each pod's Service: ClusterIP, NodePort or LoadBalancer.
  type: ClusterIP
  annotations: {}

cluster:
  # The DNS domain of the Kubernetes cluster.
  domain: cluster.local
  # Fits the packets of overlay networks with an MTU of 1360 or more. It is fixed when the cluster is created.
  mtu: 1280
  # required: at most one node on each machine. preferred: for a test cluster with fewer machines than nodes.
  antiAffinity: required
  # Spreads the nodes evenly over zones: preferred, required or none. A zone in topologySpreadConstraints replaces it.
  zoneSpread: preferred
  # true lets a cluster with users run without TLS. Whoever reaches its cluster ports can then read and change all messages.
  trustedNetwork: false

metrics:
  # Serves /metrics on the probe port, without authentication.
  enabled: false
  # Creates a PodMonitor for the Prometheus Operator.
  podMonitor: false
  podMonitorLabels: {}

networkPolicy:
  # Opens the cluster ports to the nodes alone.
  enabled: true
  # Who may reach the client ports and the probe port, as NetworkPolicy peers; empty: everyone.
  clientsFrom: []
  probesFrom: []
  # Who may reach the site port: the other site, and operators; empty: as clientsFrom.
  siteFrom: []

# true leaves runAsUser, runAsGroup and fsGroup to the platform, as OpenShift requires.
arbitraryUserId: false

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 7667
  runAsGroup: 7667
  fsGroup: 7667
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# For the Job that joins the shards. These override podAnnotations and podLabels, such as to turn off a sidecar.
join:
  podAnnotations: {}
  podLabels: {}

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
