scope: test
name: @NAME@
etcd3: {hosts: ["127.0.0.1:@ETCD@"], username: etcd/patroni, password: @PASSWORD@}
restapi: {listen: "127.0.0.1:@REST@", connect_address: "127.0.0.1:@REST@"}
bootstrap:
  dcs: {ttl: 20, loop_wait: 2, retry_timeout: 5}
  initdb: [no-sync]
postgresql:
  listen: "127.0.0.1:@SQL@"
  connect_address: "127.0.0.1:@SQL@"
  data_dir: @WORK@/@NAME@
  pgpass: @WORK@/@NAME@.pgpass
  parameters: {unix_socket_directories: @WORK@}
  pg_hba: ["host all all 127.0.0.1/32 trust", "host replication all 127.0.0.1/32 trust"]
  authentication:
    superuser: {username: postgres}
    replication: {username: replicator}
