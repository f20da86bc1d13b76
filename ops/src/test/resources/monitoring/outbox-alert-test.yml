# PrometheusIT runs these cases with promtool.
rule_files: [../../../../deploy/monitoring/outbox-alert.yml]
evaluation_interval: 1m
tests:
  - name: the alert fires for an old row, for NaN and for an absent gauge, but not for a short wait
    interval: 1m
    input_series:
      - series: triadmq_outbox_oldest_age_seconds{group="shop", instance="a"}
        values: 0 90 0 0 70 130 190 0 NaN NaN NaN 0 stale
      - series: triadmq_outbox_oldest_age_seconds{group="shop", instance="b"}
        values: NaN NaN NaN NaN NaN NaN NaN NaN stale
      - series: triadmq_outbox_oldest_age_seconds{group="billing", instance="c"}
        values: 0x20
    alert_rule_test:
      - {eval_time: 3m, alertname: TriadOutboxStuck}
      - eval_time: 6m
        alertname: TriadOutboxStuck
        exp_alerts: &firing
          - exp_labels: {severity: critical, scope: application, group: shop}
            exp_annotations:
              summary: Committed messages wait in the outbox, or no instance watches it. See docs/develop/outbox.md#watch-the-table
              runbook_url: docs/develop/outbox.md#watch-the-table
      - {eval_time: 7m, alertname: TriadOutboxStuck}
      - {eval_time: 10m, alertname: TriadOutboxStuck, exp_alerts: *firing}
      - {eval_time: 11m, alertname: TriadOutboxStuck}
      - {eval_time: 14m, alertname: TriadOutboxStuck, exp_alerts: *firing}
