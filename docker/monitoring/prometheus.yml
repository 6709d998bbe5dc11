# For the 'monitoring' profile of docker-compose.yml. Use one job per cluster, because the rules group by job.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files:
  - /etc/prometheus/rules/alerts.yaml
scrape_configs:
  - job_name: canvass
    metrics_path: /actuator/prometheus
    static_configs:
      - targets: ["kv-1:8080", "kv-2:8080", "kv-3:8080"]
