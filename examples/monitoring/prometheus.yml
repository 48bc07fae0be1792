global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

# The dashboard and the alerts use these two job names.
scrape_configs:
  - job_name: mangonel-scheduler
    static_configs:
      - targets: ["127.0.0.1:8080"]
  - job_name: mangonel-executor
    static_configs:
      - targets: ["127.0.0.1:8081"]
