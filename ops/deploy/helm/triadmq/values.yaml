image:
  # No public image exists. Build deploy/docker/Dockerfile, push it to your registry, and name it here.
  repository: triadmq
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

clusterDomain: cluster.local

# The chart needs either broker.securitySecret and namesrv.securitySecret, which deploy/helm/install.sh creates, or true here.
# true: the servers that have no security serve everybody, so every pod of the Kubernetes cluster can read and change everything.
allowAnonymous: false

# required: the nodes of a broker group never share a topology domain. preferred: they may, for a small test cluster.
antiAffinity: required
topologyKey: kubernetes.io/hostname

# Values of the node label topology.kubernetes.io/zone. Each broker group and the NameServers are spread evenly over them, and each
# broker gets its zone as a setting. Needs Kubernetes 1.35. Two zones need broker.nodes 4 or 6. See docs/operate/sites.md.
zones: []

# For all pods. A component's own nodeSelector or tolerations replace these.
nodeSelector: {}
tolerations: []

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 3000
  runAsGroup: 3000
  fsGroup: 3000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

broker:
  # The first broker group's name; after triad-a come triad-b and triad-c. It cannot change later.
  # A migration from RocketMQ needs names that RocketMQ does not have.
  name: broker-a
  # Broker groups. You can add groups later. Lowering this takes a group's messages offline.
  # On Kubernetes nodes with 8 cores or more, 3 groups give each of three nodes a leader.
  groups: 1
  # Nodes in each group. Run triad node add after raising this, and triad node remove before lowering it.
  nodes: 3
  # Gives RocketMQ's clients each group's Service as the leader's address, so that they fail over at once.
  groupAddress: true
  # Serves RocketMQ's gRPC SDKs on port 8081.
  grpc: true
  # Lets deploy/faults/kubectl.sh kill a broker. Sidecars can then see its process and variables.
  shareProcessNamespace: false
  # Keys of docs/reference/settings.md, for every broker.
  settings:
    autoCreateTopicEnable: false
    autoCreateSubscriptionGroup: false
  # s3://BUCKET/PREFIX for the continuous archive; see docs/operate/backup.md#the-archive. Empty: no archive.
  archiveUrl: ""
  # With an archive: the hours of messages that stay on the volumes. Consumers read older ones from the archive. 0: all stay.
  archiveLocalHours: 0
  # Restores every broker group before its first start; see docs/operate/restore.md. It never changes a volume with data.
  restore:
    # The archiveUrl of the lost cluster. archiveUrl above must be a new one. Empty: no restore.
    url: ""
    # A moment with its zone, such as 2026-12-17T10:00+0800. Empty: the newest entry.
    time: ""
    # Without archiveLocalHours: leaves out the oldest messages if a volume is too small.
    dropOldest: false
  # An existing ServiceAccount, such as one with a role for the archive's bucket.
  serviceAccountName: ""
  # A Secret whose entries become environment variables, such as TRIAD_CONF_initAuthenticationUser or AWS_ACCESS_KEY_ID.
  existingSecret: ""
  # A Secret with the files of "triad cert issue broker --for broker". It turns TLS and access control on.
  securitySecret: ""
  # More environment variables, such as MAX_POSSIBLE_HEAP or JAVA_OPT_EXT.
  env: {}
  # More volumes and their mounts, as in a pod's spec.
  volumes: []
  volumeMounts: []
  # These go into the brokers' pods as they are. `namesrv`, `console` and `rollout` have the same values for their pods.
  podLabels: {}
  podAnnotations: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  # The chart adds the term of antiAffinity to this.
  affinity: {}
  topologySpreadConstraints: []
  storage:
    # To raise it later, follow docs/operate/containers.md#enlarging-the-volumes.
    size: 50Gi
    # Default: the cluster's default class.
    className: ""
  # The heap is a quarter of the memory limit. docs/operate/sizing.md#memory says when to raise it.
  resources:
    requests:
      cpu: 500m
      memory: 2Gi
    limits:
      memory: 2Gi

namesrv:
  replicas: 2
  # A Secret with the files of "triad cert issue namesrv --for namesrv".
  securitySecret: ""
  settings: {}
  env:
    MAX_POSSIBLE_HEAP: 192m
  volumes: []
  volumeMounts: []
  podLabels: {}
  podAnnotations: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []
  resources:
    requests:
      cpu: 100m
      memory: 512Mi
    limits:
      memory: 512Mi

# The Jobs that replace the pods at each upgrade and rollback; see docs/operate/containers.md#upgrade-with-helm.
rollout:
  # false: the chart creates no Job and no Role, and you delete the outdated pods yourself.
  enabled: true
  # The image of the Jobs. Default: image.tag.
  imageTag: ""
  # More environment variables, such as TRIAD_TLS_CERT.
  env: {}
  volumes: []
  volumeMounts: []
  podLabels: {}
  podAnnotations: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  # Default: console.resources.
  resources: {}

# NodePort Services for clients outside Kubernetes. With allowAnonymous, anybody who reaches these ports can use them.
external:
  # A name or address that leads to the Kubernetes nodes. Empty: no access from outside.
  host: ""
  namesrvPort: 30876
  # For broker-a; each further group takes the next port.
  firstBrokerPort: 30911
  # One port for the gRPC SDKs, such as 30081. 0: no gRPC from outside.
  grpcPort: 0

console:
  enabled: true
  # A Secret with TRIAD_CONSOLE_ADMIN_PASSWORD. Without one, the console writes a new password to /tmp/console-password at every start.
  existingSecret: ""
  # A Secret with the files of "triad cert issue console --for client", for the console's calls to the cluster.
  securitySecret: ""
  # More options of "triad console", such as those for single sign-on; see docs/operate/containers.md#network-policy-alerts-and-ingress.
  args: []
  env: {}
  ingress:
    enabled: false
    # A host name for the console alone. The controller must pass the Host header on unchanged.
    host: ""
    className: ""
    annotations: {}
    # false: a load balancer in front of the controller ends TLS.
    tls: true
    # A Secret with the host's certificate. Empty: the controller's default certificate.
    tlsSecret: ""
  volumes: []
  volumeMounts: []
  podLabels: {}
  podAnnotations: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  resources:
    requests:
      cpu: 50m
      memory: 256Mi
    limits:
      memory: 768Mi

# A Deployment of "triad outbox relay" for each entry. For example:
#   shop:
#     url: jdbc:postgresql://db/shop?user=relay
#     existingSecret: shop-relay  # has TRIAD_JDBC_PASSWORD
# An entry has these values:
#   url: the JDBC URL, without a password. Required.
#   group: the producer group. Default: the entry's name.
#   replicas: the number of relays. Default: 2.
#   existingSecret: a Secret with TRIAD_JDBC_PASSWORD, and if needed TRIAD_ACCESS_KEY and TRIAD_SECRET_KEY.
#   securitySecret: a Secret with a client's certificate that was issued for the entry's name.
#   args, env: more options and variables, such as [--driver=/drivers/mariadb.jar].
#   volumes, volumeMounts: for a driver's jar, or the database's CA.
#   serviceAccountName: an existing ServiceAccount, as for a cloud's workload identity. Default: the namespace's default one.
#   automountServiceAccountToken: mounts that account's token, as for an agent that logs in with it. Default: false.
#   initContainers, sidecars: containers that run before the relay, or beside it. They can mount the volumes, and run under
#     podSecurityContext. A sidecar stops at the same time as the relay, so the relay's last rows can stay for another relay.
#     From Kubernetes 1.29, list a proxy under initContainers with "restartPolicy: Always", and it stops after the relay.
#   alert: adds a PrometheusRule with TriadOutboxStuck for these pods. It needs the labels namespace and pod, which podMonitor
#     provides. Default: prometheusRule.enabled.
#   resources, podLabels, podAnnotations, priorityClassName, nodeSelector, tolerations: as for the other pods.
# A new pod is ready once it has reached its database and its cluster, so an upgrade with a wrong URL or certificate leaves the old
# pods running. "helm upgrade --wait" then fails, as it does if the database or the brokers are down. An outage restarts no pod.
# After a change of the password, the relays exit and restart with the Secret's new content. Kubernetes waits up to 5 minutes
# before it restarts a container that keeps failing, and "kubectl rollout restart" ends that wait.
outboxRelays: {}

# Needs the Prometheus Operator. Replaces the prometheus.io annotations of the pods, so a change restarts them.
podMonitor:
  enabled: false
  labels: {}

# The alert rules, for the Prometheus Operator. They cover all clusters that a Prometheus scrapes, so enable them in one release.
# Each of this release's outboxRelays then gets the alert TriadOutboxStuck too. In other releases, give the relay "alert: true".
prometheusRule:
  enabled: false
  labels: {}
  # The text of your own rules file, from --set-file. Empty: the shipped rules.
  rules: ""

# Limits the connections to the release's pods, which can always reach each other; see docs/operate/containers.md#network-policy-alerts-and-ingress.
# Each list has entries of a NetworkPolicy's "from". An empty list admits nobody.
networkPolicy:
  enabled: false
  # The client ports of NameServers and brokers. Default: the pods of this namespace.
  clients:
    - podSelector: {}
  # The metrics ports. Default: the pods of all namespaces.
  metrics:
    - namespaceSelector: {}
  # The console's port, for the Ingress controller.
  console:
    - namespaceSelector: {}
  # All ports, for nodes of the cluster that run outside this release, as at a second site.
  peers: []
