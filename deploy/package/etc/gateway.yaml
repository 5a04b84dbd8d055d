# A gateway. All keys: docs/reference/SETTINGS.md
cluster: {name: prod, secret_file: cluster.secret, master_key_file: master.key}
gateway: {listen: "10.0.0.1:8443", metrics_listen: "10.0.0.1:8201"}
nodes: ["10.0.0.1:7101", "10.0.0.2:7101", "10.0.0.3:7101"]
# For clients, and for storage nodes.
tls: {certificate: gateway.pem, private_key: gateway.key}
upstream_tls: {certificate: gateway.pem, private_key: gateway.key, ca: ca.pem}
# For clients of etcd's API: docs/ETCD.md
# etcd: {listen: "10.0.0.1:2379"}
