# For promtool: the forecast of a full disk. A day has 144 samples.
rule_files: [../../../../deploy/monitoring/alerts.yml]
evaluation_interval: 10m
tests:
  - name: only lasting growth beyond the daily peak fires the alert
    interval: 10m
    input_series:
      # Retention frees 43% each day. The trend alone would fire before each peak.
      - {series: 'triad_disk_used_ratio{instance="sawtooth", directory="log"}', values: 0.74 0.31+0.003x143 0.31+0.003x143}
      # A new node catches up in 2 hours.
      - {series: 'triad_disk_used_ratio{instance="new", directory="log"}', values: _x100 0+0.055x12 0.66x175}
      # A new cluster grows until its retention begins.
      - {series: 'triad_disk_used_ratio{instance="young", directory="log"}', values: 0.1+0.0015x288}
      # Another program writes a large file once.
      - {series: 'triad_disk_used_ratio{instance="step", directory="log"}', values: 0.3x200 0.6x87}
      # Retention fails on the second day.
      - {series: 'triad_disk_used_ratio{instance="growing", directory="log"}', values: 0.5 0.21+0.002x287}
    promql_expr_test:
      - expr: group by (instance) (max_over_time(ALERTS{alertname="TriadDiskFullSoon", alertstate="firing"}[2d]))
        eval_time: 48h
        exp_samples:
          - {labels: '{instance="growing"}', value: 1}
