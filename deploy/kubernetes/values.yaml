# How to install: docs/operating/KUBERNETES.md

# docs/operating/KUBERNETES.md says how to build it. The default tag is the chart's appVersion, which is the tag that the build makes.
image: {repository: quorate, tag: "", pullPolicy: IfNotPresent}
imagePullSecrets: []

cluster: {name: prod}
# The secret with the cluster's keys, its first password's hash, and the certificates.
secret: quorate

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
  # Numbers below initial of nodes that lost their volume, and join the cluster again with a token.
  rejoin: []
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

gateways:
  replicas: 2
  # With the type LoadBalancer or NodePort, "externalTrafficPolicy: Local" keeps the clients' addresses, by which sign-ins are throttled.
  service: {type: ClusterIP, port: 8443, externalTrafficPolicy: "", annotations: {}}
  # CIDR blocks of the ingress controllers or HTTP load balancers whose X-Forwarded-For counts. It becomes auth.trusted_proxies.
  trustedProxies: []
  # Whether the service has a port for etcd's API too: docs/ETCD.md
  etcd: {enabled: false, port: 2379}
  # 128 MB for each event loop: see config.
  jvm: "-Xmx256m"
  resources: {requests: {cpu: "1", memory: 512Mi}}
  # A secret of type kubernetes.io/tls with the certificate for clients, for example from cert-manager.
  # Default: gateway.pem of the cluster's secret.
  tlsSecret: ""
  # A secret with the client secrets of single sign-on, each under the name of its issuer. It becomes auth.issuer_secrets.
  issuerSecret: ""
  # A secret whose ca.crt verifies the issuers' certificates instead of the public authorities. It becomes auth.issuer_ca.
  issuerCaSecret: ""
  config: {limits: {event_loops: 2}}
  env: []
  annotations: {}
  nodeSelector: {}
  tolerations: []

# The jobs that check an upgrade and restart storage nodes. Annotations of their pods can, for example, turn off a service mesh's sidecar.
rollout: {annotations: {}}

# Storage nodes accept connections from this release's pods only. Metrics are read from the namespaces with these labels.
networkPolicy: {enabled: true, monitoring: {kubernetes.io/metadata.name: monitoring}}
