# The alert for an application in outbox mode, or for `triad outbox relay`. Copy the rule for each producer group, and replace "shop".
# Add the label team to route the alert to the application's team.
# If Prometheus scrapes several environments, add a label such as namespace="prod" to both selectors.
groups:
  - name: triadmq-outbox
    rules:
      - alert: TriadOutboxStuck
        # The second line covers a gauge that is absent or NaN, as when no instance runs.
        expr: >
          max by (group) (triadmq_outbox_oldest_age_seconds{group="shop"}) > 60
          or absent(triadmq_outbox_oldest_age_seconds{group="shop"} >= 0)
        for: 2m
        labels: {severity: critical, scope: application, group: shop}
        annotations:
          summary: Committed messages wait in the outbox, or no instance watches it. See docs/develop/outbox.md#watch-the-table
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/develop/outbox.md#watch-the-table"
