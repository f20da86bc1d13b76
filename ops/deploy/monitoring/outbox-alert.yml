# The alert for an application in outbox mode, or for `triad outbox relay`. Copy the rule for each producer group, and replace "shop".
# Add the label team to route the alert to the application's team.
# The rule judges each environment apart. To watch only one, add a label such as namespace="prod" to the four selectors with "shop".
# Instances with different databases must differ in one of the labels cluster, namespace, job, env and environment.
groups:
  - name: triadmq-outbox
    rules:
      - alert: TriadOutboxStuck
        # The first half lists the environments of the last day, or one without labels if there is none. The second half removes those
        # where an instance can read the table, and finds no row older than 60 s. The count is NaN while an instance cannot read.
        # Prometheus renames the gauges' label to exported_group if the target has a label group too.
        expr: |
          (
            group by (cluster, namespace, job, env, environment) (
              last_over_time(triadmq_outbox_oldest_age_seconds{group="shop", exported_group=""}[1d])
              or last_over_time(triadmq_outbox_oldest_age_seconds{exported_group="shop"}[1d])
            )
            or on () vector(1)
          )
          unless max by (cluster, namespace, job, env, environment) (
            (triadmq_outbox_oldest_age_seconds{group="shop", exported_group=""} or triadmq_outbox_oldest_age_seconds{exported_group="shop"})
            unless triadmq_outbox_rows != triadmq_outbox_rows
          ) <= 60
        for: 2m
        labels: {severity: critical, scope: application, group: shop}
        annotations:
          summary: Committed messages wait in the outbox, or no instance watches it. See docs/develop/outbox.md#watch-the-table
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/develop/outbox.md#watch-the-table"
