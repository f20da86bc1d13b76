# For promtool: the alerts whose faults take too long to make, with their real thresholds and delays.
# Each case has a healthy node "ok" beside the faulty node "bad".
rule_files: [../../../../deploy/monitoring/alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'triad_node_info{instance="ok", cluster="c", broker="a", node="n0"}', values: 1x20}
      - {series: 'triad_node_info{instance="bad", cluster="c", broker="a", node="n1"}', values: 1x20}
      - {series: 'triad_leader{instance="ok", cluster="c", broker="a"}', values: 1x20}
      - {series: 'triad_log_committed_index{instance="ok"}', values: 0+1000x20}
      - {series: 'triad_log_applied_index{instance="ok"}', values: 0+990x20}
      - {series: 'triad_log_applied_index{instance="bad"}', values: 0+10x20}
      - {series: 'triad_disk_used_ratio{instance="ok", directory="log"}', values: 0.7x20}
      - {series: 'triad_disk_used_ratio{instance="bad", directory="log"}', values: 0.86x20}
      - {series: 'triad_log_kept_unread_bytes{instance="ok"}', values: 0x20}
      - {series: 'triad_log_kept_unread_bytes{instance="bad"}', values: 4096x20}
      - {series: 'triad_log_deleted_unread_bytes_total{instance="ok"}', values: 4096x20}
      - {series: 'triad_log_deleted_unread_bytes_total{instance="bad"}', values: 0x10 4096x9}
      - {series: 'triad_peer_corrupt_messages_total{instance="ok", link="raft"}', values: 0x20}
      - {series: 'triad_peer_corrupt_messages_total{instance="bad", link="raft"}', values: 0x10 1x9}
      - {series: 'triad_consumer_groups_in_conflict{instance="ok"}', values: 0x17 1x2}
      - {series: 'triad_consumer_groups_in_conflict{instance="bad"}', values: 1x20}
      - {series: 'triad_requests_unsuccessful_total{instance="ok", code="17"}', values: 0+600x20}
      - {series: 'triad_requests_unsuccessful_total{instance="bad", code="2"}', values: 0+600x20}
      - {series: 'triad_send_duration_seconds_bucket{instance="ok", le="0.5"}', values: 0+100x20}
      - {series: 'triad_send_duration_seconds_bucket{instance="ok", le="+Inf"}', values: 0+100x20}
      - {series: 'triad_send_duration_seconds_bucket{instance="bad", le="0.5"}', values: 0+90x20}
      - {series: 'triad_send_duration_seconds_bucket{instance="bad", le="1.0"}', values: 0+100x20}
      - {series: 'triad_send_duration_seconds_bucket{instance="bad", le="+Inf"}', values: 0+100x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TriadNodeBehind", instance="bad"}', value: 1}
          - {labels: '{alertname="TriadDiskFilling", instance="bad"}', value: 1}
          - {labels: '{alertname="TriadDiskAlmostFull", instance="bad"}', value: 1}
          - {labels: '{alertname="TriadUnreadMessagesExpired", instance="bad"}', value: 1}
          - {labels: '{alertname="TriadUnreadMessagesDeleted", instance="bad"}', value: 1}
          - {labels: '{alertname="TriadCorruptPeerMessages", instance="bad"}', value: 1}
          - {labels: '{alertname="TriadSubscriptionConflict", instance="bad"}', value: 1}
          - {labels: '{alertname="TriadOverloaded", instance="bad"}', value: 1}
          - {labels: '{alertname="TriadSlowSends", instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'triad_node_info{instance="ok", cluster="c", broker="ok"}', values: 1x20}
      - {series: 'triad_node_info{instance="bad", cluster="c", broker="bad"}', values: 1x20}
      - {series: 'triad_leader{instance="ok", cluster="c", broker="ok"}', values: 1x20}
      - {series: 'triad_leader{instance="bad", cluster="c", broker="bad"}', values: 1x20}
      # A rolling restart of three nodes.
      - {series: 'triad_elections_total{instance="ok"}', values: 1x10 2 3 4x7}
      - {series: 'triad_elections_total{instance="bad"}', values: 1+1x20}
      - {series: 'triad_consumer_lag_seconds{instance="ok", topic="t", consumer_group="ok"}', values: 590x20}
      - {series: 'triad_consumer_lag_seconds{instance="ok", topic="t", consumer_group="bad"}', values: 0+60x20}
      # Every node of this broker group stops.
      - {series: 'triad_node_info{instance="gone", cluster="c", broker="gone"}', values: 1x5 stale}
      - {series: 'triad_leader{instance="gone", cluster="c", broker="gone"}', values: 1x5 stale}
    promql_expr_test:
      - expr: count by (alertname, broker, consumer_group) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TriadFrequentElections", broker="bad"}', value: 1}
          - {labels: '{alertname="TriadConsumerLag", consumer_group="bad"}', value: 1}
          - {labels: '{alertname="TriadNoLeader", broker="gone"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'triad_node_info{instance="ok", cluster="c", broker="a"}', values: 1x20}
      - {series: 'triad_leader{instance="ok", cluster="c", broker="a"}', values: 1x20}
      - {series: 'triad_log_stalled_seconds{instance="ok", stage="commit"}', values: 0x19 8}
      - {series: 'triad_node_info{instance="hung", cluster="c", broker="a"}', values: 1x20}
      - {series: 'triad_leader{instance="hung", cluster="c", broker="a"}', values: 0x20}
      - {series: 'triad_log_stalled_seconds{instance="hung", stage="apply"}', values: 0+60x20}
      - {series: 'triad_node_info{instance="slow", cluster="c", broker="b"}', values: 1x20}
      - {series: 'triad_leader{instance="slow", cluster="c", broker="b"}', values: 1x20}
      - {series: 'triad_log_stalled_seconds{instance="slow", stage="commit"}', values: 0+60x20}
    promql_expr_test:
      - expr: count by (alertname, broker, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TriadNodeStalled", broker="a", instance="hung"}', value: 1}
          - {labels: '{alertname="TriadGroupNotCommitting", broker="b"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'triad_leader{instance="ok", cluster="c", broker="a"}', values: 1x20}
      - {series: 'triad_transaction_oldest_age_seconds{instance="ok"}', values: 40x20}
      - {series: 'triad_transactions_parked{instance="ok"}', values: 0x20}
      - {series: 'triad_leader{instance="behind", cluster="c", broker="a"}', values: 0x20}
      - {series: 'triad_transaction_oldest_age_seconds{instance="behind"}', values: 0+60x20}
      - {series: 'triad_leader{instance="bad", cluster="c", broker="b"}', values: 1x20}
      - {series: 'triad_transaction_oldest_age_seconds{instance="bad"}', values: 0+60x20}
      - {series: 'triad_transactions_parked{instance="bad"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, broker) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TriadTransactionOpen", broker="b"}', value: 1}
          - {labels: '{alertname="TriadTransactionsParked", broker="b"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'triad_leader{instance="ok", cluster="c", broker="a"}', values: 1x20}
      - {series: 'triad_archive_lag_seconds{instance="ok"}', values: 5x20}
      - {series: 'triad_leader{instance="bad", cluster="c", broker="b"}', values: 1x20}
      - {series: 'triad_archive_lag_seconds{instance="bad"}', values: 0+60x20}
    promql_expr_test:
      - expr: count by (alertname, broker) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TriadArchiveBehind", broker="b"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'triad_node_info{instance="ok", cluster="c", broker="a"}', values: 1x20}
      - {series: 'triad_archive_restorable_age_seconds{instance="ok"}', values: Inf 5x19}
      - {series: 'triad_node_info{instance="old", cluster="c", broker="b"}', values: 1x20}
      - {series: 'triad_archive_restorable_age_seconds{instance="old"}', values: 0+60x20}
      - {series: 'triad_node_info{instance="none", cluster="c", broker="c"}', values: 1x20}
      - {series: 'triad_archive_restorable_age_seconds{instance="none"}', values: Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf}
    promql_expr_test:
      - expr: count by (alertname, broker) (ALERTS{alertname="TriadArchiveNotRestorable", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TriadArchiveNotRestorable", broker="b"}', value: 1}
          - {labels: '{alertname="TriadArchiveNotRestorable", broker="c"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'triad_node_info{instance="a0", cluster="c", broker="a"}', values: 1x20}
      - {series: 'triad_node_info{instance="b0", cluster="c", broker="b"}', values: 1x20}
      - {series: 'triad_dead_letters_open{instance="a0", consumer_group="billing"}', values: 20x20}
      - {series: 'triad_dead_letters_open{instance="b0", consumer_group="billing"}', values: 10x20}
      - {series: 'triad_dead_letters_open{instance="a0", consumer_group="handled"}', values: 7x9 0x10}
      - {series: 'triad_dead_letters_open{instance="a0", consumer_group="recent"}', values: 0x17 1x2}
    alert_rule_test:
      - alertname: TriadDeadLetters
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, scope: application, cluster: c, consumer_group: billing}
            exp_annotations:
              summary: billing has 30 open dead letters
              description: Resend or discard them before retention deletes them. triad dlq list billing shows them.
              runbook_url: docs/operate/consumer-states.md#work-through-dead-letters

  - interval: 1m
    input_series:
      - {series: 'triad_node_info{instance="a0", cluster="c", broker="a"}', values: 1x30}
      - {series: 'triad_consumer_expired_total{instance="a0", topic="Offers", consumer_group="slow"}', values: 0+10x30}
      - {series: 'triad_consumer_expired_total{instance="a0", topic="Offers", consumer_group="restarted"}', values: 0x17 500x12}
      - {series: 'triad_consumer_expired_total{instance="a0", topic="Offers", consumer_group="stopped"}', values: 7x30}
      - {series: 'triad_consumer_expired_unread{instance="a0", topic="Offers", consumer_group="stopped"}', values: 0+10x30}
      - {series: 'triad_consumer_expired_unread{instance="a0", topic="Offers", consumer_group="idle"}', values: 0 40x29}
    alert_rule_test:
      - alertname: TriadConsumerExpiring
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, scope: application, cluster: c, consumer_group: slow}
            exp_annotations:
              summary: Messages keep expiring before slow handles them
              description: Its consumers are down or too slow, or fail until the time to live is over. triad group show slow shows their state.
              runbook_url: docs/develop/expiry.md#see-what-has-expired
          - exp_labels: {severity: warning, scope: application, cluster: c, consumer_group: stopped}
            exp_annotations:
              summary: Messages keep expiring before stopped handles them
              description: Its consumers are down or too slow, or fail until the time to live is over. triad group show stopped shows their state.
              runbook_url: docs/develop/expiry.md#see-what-has-expired

  # The link to the learner "bad" is cut, so only the leaders report it. The leader changes a minute before the end.
  - interval: 1m
    input_series:
      - {series: 'triad_learner_lag_seconds{instance="old", cluster="c", broker="a", learner="bad"}', values: 1+60x8 stale}
      - {series: 'triad_learner_lag_seconds{instance="new", cluster="c", broker="a", learner="bad"}', values: _x9 900 960}
      - {series: 'triad_learner_lag_seconds{instance="new", cluster="c", broker="a", learner="ok"}', values: _x9 900 1}
      - {series: 'triad_learner_lag_seconds{instance="ok", cluster="c", broker="a", learner="ok"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, learner) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="TriadLearnerLagging", learner="bad"}', value: 1}

  - name: a healthy cluster of the same name in another namespace hides nothing
    interval: 1m
    input_series:
      - {series: 'triad_node_info{instance="ok", namespace="staging", cluster="c", broker="a"}', values: 1x10}
      - {series: 'triad_leader{instance="ok", namespace="staging", cluster="c", broker="a"}', values: 1x10}
      - {series: 'triad_voting{instance="ok", namespace="staging", cluster="c", broker="a"}', values: 1x10}
      - {series: 'triad_group_members{instance="ok", namespace="staging", cluster="c", broker="a"}', values: 1x10}
      - {series: 'triad_node_info{instance="bad", namespace="prod", cluster="c", broker="a"}', values: 1x10}
      - {series: 'triad_leader{instance="bad", namespace="prod", cluster="c", broker="a"}', values: 0x10}
      - {series: 'triad_voting{instance="bad", namespace="prod", cluster="c", broker="a"}', values: 1x10}
      - {series: 'triad_group_members{instance="bad", namespace="prod", cluster="c", broker="a"}', values: 2x10}
      - {series: 'triad_transactions_parked{instance="ok", namespace="staging"}', values: 1x10}
      - {series: 'triad_dead_letters_open{instance="ok", namespace="staging", consumer_group="g"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, namespace) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="TriadNoLeader", namespace="prod"}', value: 1}
          - {labels: '{alertname="TriadGroupDegraded", namespace="prod"}', value: 1}
          - {labels: '{alertname="TriadTransactionsParked", namespace="staging"}', value: 1}
          - {labels: '{alertname="TriadDeadLetters", namespace="staging"}', value: 1}
