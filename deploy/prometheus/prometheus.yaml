# Reads the metrics of a cluster that was installed as docs/operating/INSTALL.md says, whose certs/ca.pem is beside this file.
# Add nodes here when they join the cluster, and remove them when they leave it.
global: {scrape_interval: 15s}
rule_files: [alerts.yaml]
# alerting: {alertmanagers: [{static_configs: [{targets: ["localhost:9093"]}]}]}
scrape_configs:
  - job_name: quorate-nodes
    scheme: https
    tls_config: {ca_file: ca.pem}
    static_configs:
      - targets: ["10.0.0.1:7201", "10.0.0.2:7201", "10.0.0.3:7201"]
  - job_name: quorate-gateways
    scheme: https
    tls_config: {ca_file: ca.pem}
    static_configs:
      - targets: ["10.0.0.1:8201"]
