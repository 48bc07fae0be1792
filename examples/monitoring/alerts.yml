groups:
  - name: mangonel
    rules:
      - alert: MangonelProcessDown
        expr: up{job=~"mangonel-.*"} == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} does not answer."
      - alert: MangonelHasNoExecutors
        expr: mangonel_executors == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} has no executor that gets work. See mangonel doctor --url."
      - alert: MangonelLoopLags
        expr: histogram_quantile(0.99, rate(mangonel_loop_lag_seconds_bucket[5m])) > 0.1
        for: 10m
        annotations:
          summary: "Events wait for the loop of {{ $labels.instance }}. Check its processor and heap."
      - alert: MangonelStoreIsSilent
        expr: mangonel_store_silence_seconds > 15
        for: 1m
        annotations:
          summary: "etcd does not answer {{ $labels.instance }}. Check its members and the network."
      - alert: MangonelStoreFills
        expr: mangonel_store_bytes{kind="used"} / ignoring(kind) (mangonel_store_bytes{kind="quota"} > 0) > 0.7
        for: 1m
        annotations:
          summary: "etcd is over 70 % full. From 75 % statements are refused."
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
