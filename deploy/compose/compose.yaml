# For trying things out on one machine, without TLS: three storage nodes, two gateways, a store for backups, Prometheus and Grafana.
# In a checkout:
#   mvn -B -DskipTests -Dimage=quorate -Dimage.goal=dockerBuild package
#   docker compose -f deploy/compose/compose.yaml up --detach
#   docker compose -f deploy/compose/compose.yaml exec gateway-1 cat /keys/default.password
# Then sign in as admin at http://localhost:8080/ui/ (not with Safari, which wants TLS for that); Grafana is at http://localhost:3000.
# The tenant system, which manages the cluster, has the password in /keys/admin.password.

x-health: &health
  interval: 10s
  timeout: 5s
  start_period: 2m

# Requests /readyz at the port $0. It uses only bash, because the base image need not have curl.
x-probe: &probe >-
  exec 3<>/dev/tcp/127.0.0.1/$$0 &&
  printf 'GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3 &&
  read -r _ status _ <&3 && [ "$$status" = 200 ]

x-server: &server
  image: quorate:${QUORATE_VERSION:-0.8.0}
  restart: unless-stopped
  stop_grace_period: 100s
  depends_on:
    setup: {condition: service_completed_successfully}

x-node: &node
  <<: *server
  command: [node, --config, /etc/quorate/node.yaml]
  healthcheck: {<<: *health, test: [CMD, bash, -c, *probe, "7201"]}
  environment: &node-environment
    # The store accepts any.
    AWS_ACCESS_KEY_ID: quorate
    AWS_SECRET_ACCESS_KEY: quorate

x-gateway: &gateway
  <<: *server
  command: [gateway, --config, /etc/quorate/gateway.yaml]
  healthcheck: {<<: *health, test: [CMD, bash, -c, *probe, "8201"]}
  volumes: ["keys:/keys:ro", "./gateway.yaml:/etc/quorate/gateway.yaml:ro"]

services:
  # The first start makes the cluster's keys and its first passwords.
  setup:
    image: quorate:${QUORATE_VERSION:-0.8.0}
    user: "0"
    entrypoint: [sh, -ec]
    command:
      - |
        if [ ! -e /keys/admin.hash ]; then
          head -c 32 /dev/urandom | base64 > /keys/cluster.secret
          head -c 32 /dev/urandom | base64 > /keys/master.key
          head -c 18 /dev/urandom | base64 > /keys/admin.password
          head -c 18 /dev/urandom | base64 > /keys/default.password
          quorate hash-password --password-file /keys/admin.password > /keys/hash
          quorate hash-password --password-file /keys/default.password >> /keys/hash
          mv /keys/hash /keys/admin.hash
        fi
        chmod -R a+rX /keys
        mkdir -p /s3/backups
        chmod -R a+rwX /s3 /founded
    volumes: ["keys:/keys", "s3:/s3", "founded:/founded"]

  node-1:
    <<: *node
    environment: {<<: *node-environment, QUORATE_NODE_ID: node-1}
    volumes: ["keys:/keys:ro", "./node.yaml:/etc/quorate/node.yaml:ro", "founded:/etc/quorate/founded", "node-1:/var/lib/quorate"]
  node-2:
    <<: *node
    environment: {<<: *node-environment, QUORATE_NODE_ID: node-2}
    volumes: ["keys:/keys:ro", "./node.yaml:/etc/quorate/node.yaml:ro", "founded:/etc/quorate/founded", "node-2:/var/lib/quorate"]
  node-3:
    <<: *node
    environment: {<<: *node-environment, QUORATE_NODE_ID: node-3}
    volumes: ["keys:/keys:ro", "./node.yaml:/etc/quorate/node.yaml:ro", "founded:/etc/quorate/founded", "node-3:/var/lib/quorate"]

  gateway-1:
    <<: *gateway
    ports: ["127.0.0.1:8080:8080"]
  gateway-2:
    <<: *gateway
    ports: ["127.0.0.1:8081:8080"]

  s3:
    image: andrewgaul/s3proxy:4.1.1
    restart: unless-stopped
    environment: {S3PROXY_AUTHORIZATION: none, JCLOUDS_PROVIDER: filesystem-nio2, JCLOUDS_FILESYSTEM_BASEDIR: /data}
    volumes: ["s3:/data"]

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    command: [--config.file=/etc/prometheus/prometheus.yaml]
    volumes: ["./prometheus.yaml:/etc/prometheus/prometheus.yaml:ro", "../prometheus/alerts.yaml:/etc/prometheus/alerts.yaml:ro"]
    ports: ["127.0.0.1:9090:9090"]

  grafana:
    image: grafana/grafana:12.0.0
    restart: unless-stopped
    environment: {GF_AUTH_ANONYMOUS_ENABLED: "true", GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer}
    volumes:
      - ./grafana.yaml:/etc/grafana/provisioning/datasources/quorate.yaml:ro
      - ./dashboards.yaml:/etc/grafana/provisioning/dashboards/quorate.yaml:ro
      - ../grafana/quorate.json:/var/lib/grafana/dashboards/quorate.json:ro
    ports: ["127.0.0.1:3000:3000"]

# The volume "founded" keeps nodes that have all lost theirs from founding an empty cluster.
volumes: {keys: {}, founded: {}, s3: {}, node-1: {}, node-2: {}, node-3: {}}
