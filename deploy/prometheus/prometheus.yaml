# Scrapes the members of "jangada demo", or of the Compose file from its host. Run: prometheus --config.file=prometheus.yaml
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: jangada
    static_configs:
      - targets: ["127.0.0.1:2379", "127.0.0.1:22379", "127.0.0.1:32379"]
