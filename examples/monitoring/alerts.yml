groups:
  - name: mangonel
    rules:
      - alert: MangonelProcessDown
        expr: up{job=~"mangonel-.*"} == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} does not answer."
      - alert: MangonelCommitsFail
        expr: rate(mangonel_commits_total{outcome!="DONE"}[1m]) > 0
        for: 2m
        annotations:
          summary: "Commits of {{ $labels.instance }} end as {{ $labels.outcome }}. Check the state store."
      - alert: MangonelStoreIsSlow
        expr: histogram_quantile(0.99, rate(mangonel_commit_duration_seconds_bucket[5m])) > 1
        for: 5m
        annotations:
          summary: "Commits of {{ $labels.instance }} take over a second. Check the disk of the state store."
