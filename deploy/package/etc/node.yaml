# A storage node. All keys: docs/reference/SETTINGS.md
cluster: {name: prod, secret_file: cluster.secret, master_key_file: master.key}
node:
  id: n1
  data_dir: /var/lib/quorate
  listen: "10.0.0.1:7101"
  metrics_listen: "10.0.0.1:7201"
# The same on the first machines of a cluster. Later ones have join instead.
peers: {n1: "10.0.0.1:7101", n2: "10.0.0.2:7101", n3: "10.0.0.3:7101"}
bootstrap: {admin_password_hash_file: admin.hash}
tls: {certificate: node.pem, private_key: node.key, ca: ca.pem}
