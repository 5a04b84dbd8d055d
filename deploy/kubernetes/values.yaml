# How to install: docs/operating/KUBERNETES.md

# docs/operating/KUBERNETES.md says how to build it. The default tag is the chart's appVersion, which is the tag that the build makes.
image: {repository: quorate, tag: "", pullPolicy: IfNotPresent}
imagePullSecrets: []

# The volumes record the name, so it can't change.
cluster: {name: prod}
# The secret with the cluster's keys, its first passwords' hashes, and the certificates.
secret: quorate

# Fields that override the security contexts of all pods and containers. The defaults meet the Pod Security level "restricted", with
# 10001 as runAsUser, runAsGroup and fsGroup.
podSecurityContext: {}
containerSecurityContext: {}
# Leaves out those three ids, because OpenShift assigns them.
openShift: false

nodes:
  # Storage nodes of the new cluster. Final: those above this number join the cluster with a token.
  initial: 3
  # At least initial. An upgrade can lower it by one, if the last node has no replicas.
  replicas: 3
  storage: {size: 20Gi, className: ""}
  # Data is in mapped files: leave most memory to the page cache. Kubernetes counts what is in use of it, and evicts pods that use
  # more than they request first: request as much as the data takes, and set the same limit.
  jvm: "-Xmx384m"
  resources: {requests: {cpu: "1", memory: 1Gi}}
  # Each node on a machine of its own. For tests, false allows a cluster on fewer machines.
  spread: true
  # Numbers below initial of nodes that were removed from the cluster, and join it again with a token. "quorate cluster rejoin" needs none.
  rejoin: []
  # For a recovery: numbers of the pods that start without their node once you delete them. Meanwhile, Helm restarts no node.
  paused: []
  # More of docs/reference/SETTINGS.md, such as {backup: {s3: {bucket: backups}}}.
  config: {}
  # Environment variables, such as credentials for S3.
  env: []
  # The pods' service account; by default, that of the namespace. With annotations, such as eks.amazonaws.com/role-arn, the chart
  # creates the account, by default as RELEASE-node. A name without annotations selects an existing account.
  serviceAccount: {name: "", annotations: {}}
  annotations: {}
  nodeSelector: {}
  tolerations: []
  podLabels: {}
  priorityClassName: ""
  # The rule of "spread" is added to it.
  affinity: {}
  # They replace the default, which spreads the pods over zones if possible.
  topologySpreadConstraints: []
  # Further volumes, such as a shared one for backups.
  extraVolumes: []
  extraVolumeMounts: []

gateways:
  replicas: 2
  # With the type LoadBalancer or NodePort, "externalTrafficPolicy: Local" keeps the clients' addresses, by which sign-ins are throttled.
  service: {type: ClusterIP, port: 8443, externalTrafficPolicy: "", annotations: {}}
  # CIDR blocks of the ingress controllers or HTTP load balancers whose X-Forwarded-For counts. It becomes auth.trusted_proxies.
  trustedProxies: []
  # Whether the service has a port for etcd's API too: docs/ETCD.md
  etcd: {enabled: false, port: 2379}
  # This heap holds 10,000 connections, and the buffers of two event loops: docs/operating/FLEET.md
  jvm: "-Xmx512m"
  resources: {requests: {cpu: "1", memory: 768Mi}}
  # A secret of type kubernetes.io/tls with the certificate for clients, for example from cert-manager.
  # Default: gateway.pem of the cluster's secret.
  tlsSecret: ""
  # A secret with the client secrets of single sign-on, each under the name of its issuer. It becomes auth.issuer_secrets.
  issuerSecret: ""
  # A secret whose ca.crt verifies the issuers' certificates instead of the public authorities. It becomes auth.issuer_ca.
  issuerCaSecret: ""
  # The issuer URL of this Kubernetes cluster, so that pods can sign in with their service accounts. It fills in auth.kubernetes. The
  # gateways then run as the new service account RELEASE-gateway, which lacks any imagePullSecrets of the default account.
  kubernetesIssuer: ""
  config: {limits: {event_loops: 2}}
  env: []
  annotations: {}
  nodeSelector: {}
  tolerations: []
  podLabels: {}
  priorityClassName: ""
  affinity: {}
  # They replace the default, which spreads the pods over machines if possible.
  topologySpreadConstraints: []
  extraVolumes: []
  extraVolumeMounts: []

# The jobs that check an upgrade and restart storage nodes. Annotations of their pods can, for example, turn off a service mesh's sidecar.
# The pods have the nodes' nodeSelector, tolerations, priorityClassName and node affinity.
rollout: {annotations: {}, podLabels: {}}

# Storage nodes accept connections from this release's pods only. Metrics are read from the namespaces with these labels;
# by default, from the namespace "monitoring".
networkPolicy: {enabled: true, monitoring: {}}
