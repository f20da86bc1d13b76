# Prometheus alert rules for TriadMQ. docs/operate/monitoring.md#alerts explains them. Adjust the thresholds to your workload.
# Route by the labels scope and team. Prometheus's external label triadmq_docs is the address before each runbook's path.
# The label namespace keeps Kubernetes releases apart, which share their default names. The rules also work without that label.
#
# All nodes of one cluster need the same label namespace, or none, so relabel the targets of a cluster that spans namespaces.
# TriadUnreadMessagesExpired concerns the whole log, and has no team. If a consumer group must get every message of its topics, add an
# alert on rate(triad_consumer_filtered_total[5m]) > 0, which fires when its filter leaves a message out.
groups:
  - name: triadmq-availability
    rules:
      # A node that is down cannot report anything, so this also remembers the broker groups of the last hour.
      - alert: TriadNoLeader
        expr: |
          group by (namespace, cluster, broker) (last_over_time(triad_node_info[1h]))
            unless on (namespace, cluster, broker) triad_leader == 1
        for: 30s
        labels:
          severity: critical
          scope: cluster
        annotations:
          summary: "Broker group {{ $labels.broker }} has no leader"
          description: "The group accepts no messages. Start a majority of its nodes; triad status shows which are missing."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/troubleshooting.md#a-broker-group-has-no-leader"

      - alert: TriadGroupNotCommitting
        expr: |
          max by (namespace, cluster, broker) (
            triad_log_stalled_seconds * on (job, instance) group_left (cluster, broker) triad_leader
          ) > 0
        for: 30s
        labels:
          severity: critical
          scope: cluster
        annotations:
          summary: "The leader of broker group {{ $labels.broker }} makes no progress"
          description: "Sends time out, and no other node would do better. triad status names the cause."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/monitoring.md#a-node-is-slow"

      - alert: TriadNodeStalled
        expr: |
          max without (stage) (triad_log_stalled_seconds{stage!="commit"})
            * on (job, instance) group_left (cluster, broker, node) triad_node_info > 0
        for: 1m
        labels:
          severity: critical
          scope: cluster
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.broker }} does not write or apply entries"
          description: "Check its disks and its CPU. triad status names the stage."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/monitoring.md#a-node-is-slow"

      - alert: TriadGroupDegraded
        expr: sum by (namespace, cluster, broker) (triad_voting) < max by (namespace, cluster, broker) (triad_group_members)
        for: 5m
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "Only {{ $value }} nodes of broker group {{ $labels.broker }} are up and vote"
          description: "Bring the missing node back. Run triad node safe-to-stop before you stop another one."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/monitoring.md#a-node-is-down"

      - alert: TriadNodeDown
        expr: |
          up{job=~"triadmq.*"} == 0
            or up == 0 and on (job, instance) last_over_time(triad_node_info[1d])
            or up == 0 and on (job, instance) last_over_time(triad_namesrv_connections[1d])
        for: 1m
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus"
          description: "The broker or NameServer is down or cut off. The last line of its log says why it stopped."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/monitoring.md#a-node-is-down"

      - alert: TriadNodeWaitingToJoin
        expr: triad_waiting_to_join * on (job, instance) group_left (cluster, broker, node) triad_node_info == 1
        for: 2m
        labels:
          severity: critical
          scope: cluster
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.broker }} waits to join its group"
          description: "The node is new or may have lost data, and needs other nodes or an operator. Its /readyz and triad status say which."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/troubleshooting.md#a-broker-group-has-no-leader"

      # The leader and the learner both report the lag, so the rule fires on either side of a cut link.
      - alert: TriadLearnerLagging
        expr: max by (namespace, cluster, broker, learner) (triad_learner_lag_seconds) > 60
        for: 2m
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "Learner {{ $labels.learner }} of {{ $labels.broker }} is {{ $value | humanizeDuration }} behind"
          description: "A takeover by this learner would lose the messages of that time. Check the learner and the link to its site."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/sites.md#a-standby"

      # Compared with the commit index of a minute ago, so that the rule holds at any message rate.
      - alert: TriadNodeBehind
        expr: |
          triad_log_applied_index * on (job, instance) group_left (cluster, broker, node) triad_node_info
            < on (namespace, cluster, broker) group_left ()
          max by (namespace, cluster, broker) (
            triad_log_committed_index offset 1m * on (job, instance) group_left (cluster, broker) triad_node_info offset 1m
          )
        for: 5m
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.broker }} is more than a minute behind"
          description: "Check its disk and its network link to the leader."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/monitoring.md#a-node-is-slow"

      - alert: TriadFrequentElections
        expr: |
          max by (namespace, cluster, broker) (
            increase(triad_elections_total[15m]) * on (job, instance) group_left (cluster, broker) triad_node_info
          ) > 4
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "Broker group {{ $labels.broker }} changes its leader often"
          description: "Look for slow disks, long garbage collections and packet loss."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/nodes.md#why-the-leader-changed"

  - name: triadmq-storage
    rules:
      - alert: TriadDiskFilling
        expr: max without (directory) (triad_disk_used_ratio) > 0.75
        for: 5m
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: "Add space or lower fileReservedTime."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/disk-full.md"

      # Retention frees space once a day, so only a disk above the previous day's peak counts. The trend of 1 hour ends the alert
      # when the growth stops. The last line leaves out a new node, which fills its disk quickly while it catches up.
      - alert: TriadDiskFullSoon
        expr: |
          max without (directory) (
            triad_disk_used_ratio > max_over_time(triad_disk_used_ratio[1d] offset 1h)
              and predict_linear(triad_disk_used_ratio[6h], 12 * 3600) > 0.9
              and predict_linear(triad_disk_used_ratio[1h], 12 * 3600) > 0.9
              and triad_disk_used_ratio offset 6h
          )
        for: 1h
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full, and will reach 90% within 12 hours"
          description: "With the default settings the node then refuses sends. Add space or lower fileReservedTime."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/disk-full.md#the-forecast"

      - alert: TriadDiskAlmostFull
        expr: max without (directory) (triad_disk_used_ratio) > 0.85
        for: 1m
        labels:
          severity: critical
          scope: cluster
        annotations:
          summary: "The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: "With the default settings the node now deletes its oldest finished messages, and refuses sends at 90%."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/disk-full.md"

      - alert: TriadUnreadMessagesExpired
        expr: triad_log_kept_unread_bytes > 0
        for: 10m
        labels:
          severity: warning
          scope: application
        annotations:
          summary: "{{ $labels.instance }} keeps expired messages that a consumer group has not read"
          description: "They stay, so a full disk will refuse sends. triad status names the backlogs."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/disk-full.md"

      - alert: TriadUnreadMessagesDeleted
        expr: increase(triad_log_deleted_unread_bytes_total[15m]) > 0
        labels:
          severity: critical
          scope: cluster
        annotations:
          summary: "{{ $labels.instance }} deleted messages that a consumer group had not read"
          description: "Add disk space or speed up the consumers. triad group list shows the backlogs."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/disk-full.md"

      - alert: TriadCorruptPeerMessages
        expr: increase(triad_peer_corrupt_messages_total[15m]) > 0
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "{{ $labels.instance }} received corrupt messages from another node"
          description: "The node refused them. Check the memory and the network hardware of both machines."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/monitoring.md#messages-between-nodes-are-corrupt"

  - name: triadmq-traffic
    rules:
      # The team comes from the same node as the lag. After a restart, Prometheus can see the old and the new team for 5 minutes:
      # topk takes the newer series, and "^ 0" makes its value 1. The "or" keeps the consumer groups without a team.
      - alert: TriadConsumerLag
        expr: |
          max by (namespace, cluster, topic, consumer_group, team) (
            (
              triad_consumer_lag_seconds * on (job, instance, consumer_group) group_left (team)
                topk by (job, instance, consumer_group) (1, timestamp(triad_consumer_group_team)) ^ 0
              or on (job, instance, consumer_group) triad_consumer_lag_seconds
            ) * on (job, instance) group_left (cluster) group by (job, instance, cluster) (triad_node_info)
          ) > 600
        for: 5m
        labels:
          severity: warning
          scope: application
        annotations:
          summary: "{{ $labels.consumer_group }} is {{ $value | humanizeDuration }} behind on {{ $labels.topic }}"
          description: "triad group show {{ $labels.consumer_group }} --clients shows each queue and its consumer."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/consumer-states.md#reduce-consumer-lag"

      # A new leader must detect the stall again, so a former leader's report counts for another 90 s.
      - alert: TriadQueueBlocked
        expr: |
          count by (namespace, cluster, consumer_group, team) (
            (
              triad_condition_owner{kind=~"listener-stalled|consumer-crash-loop", blocking="true"}
              or last_over_time(triad_condition_owner{kind=~"listener-stalled|consumer-crash-loop", blocking="true"}[90s])
                unless on (job, instance) triad_leader == 1
            ) * on (job, instance) group_left (cluster) group by (job, instance, cluster) (last_over_time(triad_node_info[5m]))
          )
        for: 2m
        labels:
          severity: warning
          scope: application
        annotations:
          summary: "A message blocks a queue of {{ $labels.consumer_group }}"
          description: "Repair the consumer, or skip the message. triad status --scope application names the queue and the offset."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/consumer-states.md#skip-a-blocking-message"

      # A new leader needs a moment to see the deliveries, so a former leader's report counts for another 90 s.
      - alert: TriadConsumerFailing
        expr: |
          group by (namespace, cluster, consumer_group, team) (
            (
              triad_consumer_group_state{state="failing"}
              or last_over_time(triad_consumer_group_state{state="failing"}[90s])
                unless on (job, instance) triad_leader == 1
            ) * on (job, instance) group_left (cluster) group by (job, instance, cluster) (last_over_time(triad_node_info[10m]))
          )
        for: 1m
        labels:
          severity: warning
          scope: application
        annotations:
          summary: "{{ $labels.consumer_group }} fails on most of its recent deliveries"
          description: "Repair the consumer, or a service that it calls. triad group show {{ $labels.consumer_group }} counts its retries."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/consumer-states.md#failing"

      # TriadQueueBlocked covers a blocking message. A new leader watches for up to 6 minutes, so a former leader's report counts for 7.
      - alert: TriadConsumerStuck
        expr: |
          group by (namespace, cluster, consumer_group, team) (
            (
              triad_consumer_group_state{state="stuck", blocked="false"}
              or last_over_time(triad_consumer_group_state{state="stuck", blocked="false"}[7m])
                unless on (job, instance) triad_leader == 1
            ) * on (job, instance) group_left (cluster) group by (job, instance, cluster) (last_over_time(triad_node_info[10m]))
          )
        for: 1m
        labels:
          severity: warning
          scope: application
        annotations:
          summary: "{{ $labels.consumer_group }} has members and a backlog, and makes no progress"
          description: "Read its consumers' logs, and take a thread dump. triad group show {{ $labels.consumer_group }} --clients names them."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/consumer-states.md#stuck"

      # Expired messages are no lag, so TriadConsumerLag stays silent for a consumer group that is too slow for them.
      # The counter moves only on reads, so the gauge covers a consumer group that has stopped.
      - alert: TriadConsumerExpiring
        expr: |
          sum by (namespace, cluster, consumer_group, team) (
            (
              (rate(triad_consumer_expired_total[5m]) > 0 or delta(triad_consumer_expired_unread[5m]) > 0)
                * on (job, instance, consumer_group) group_left (team)
                topk by (job, instance, consumer_group) (1, timestamp(triad_consumer_group_team)) ^ 0
              or on (job, instance, consumer_group)
                (rate(triad_consumer_expired_total[5m]) > 0 or delta(triad_consumer_expired_unread[5m]) > 0)
            ) * on (job, instance) group_left (cluster) group by (job, instance, cluster) (triad_node_info)
          ) > 0
        for: 15m
        labels:
          severity: warning
          scope: application
        annotations:
          summary: "Messages keep expiring before {{ $labels.consumer_group }} handles them"
          description: "Its consumers are down or too slow, or fail until the time to live is over. triad group show {{ $labels.consumer_group }} shows their state."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/develop/expiry.md#see-what-has-expired"

      - alert: TriadDeadLetters
        expr: |
          sum by (namespace, cluster, consumer_group, team) (
            (
              triad_dead_letters_open * on (job, instance, consumer_group) group_left (team)
                topk by (job, instance, consumer_group) (1, timestamp(triad_consumer_group_team)) ^ 0
              or on (job, instance, consumer_group) triad_dead_letters_open
            ) * on (job, instance) group_left (cluster) group by (job, instance, cluster) (triad_node_info)
          ) > 0
        for: 5m
        labels:
          severity: warning
          scope: application
        annotations:
          summary: "{{ $labels.consumer_group }} has {{ $value }} open dead letter{{ if ne $value 1.0 }}s{{ end }}"
          description: "Resend or discard them before retention deletes them. triad dlq list {{ $labels.consumer_group }} shows them."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/consumer-states.md#work-through-dead-letters"

      # This alert has one rule for each scope. The second line covers a node of an older release, which reports no scope,
      # and a scrape job whose own label scope replaces the node's.
      - alert: TriadStrandedMessages
        expr: |
          sum without (kind, subject, blocking) (triad_condition_owner{scope="cluster", severity="error"})
            or (triad_conditions{severity="error"} > 0 unless on (job, instance) triad_condition_owner{scope=~"cluster|application"})
        for: 2m
        labels:
          severity: critical
          scope: cluster
        annotations:
          summary: "{{ $labels.instance }} reports an error that can keep messages from their consumers"
          description: "triad status names the cause and the repair."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/reference/conditions.md"

      - alert: TriadStrandedMessages
        expr: |
          count by (namespace, cluster, kind, topic, consumer_group, team) (
            triad_condition_owner{scope="application", severity="error"}
              * on (job, instance) group_left (cluster) group by (job, instance, cluster) (triad_node_info)
          )
        for: 2m
        labels:
          severity: critical
          scope: application
        annotations:
          summary: "The error {{ $labels.kind }} holds up messages of {{ or $labels.consumer_group $labels.topic `an application` }}"
          description: "triad status --scope application names the cause and the repair."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/reference/conditions.md"

      - alert: TriadArchiveBehind
        expr: max by (namespace, cluster, broker) (triad_archive_lag_seconds * on (job, instance) group_left (cluster, broker) triad_leader) > 60
        for: 2m
        labels:
          severity: critical
          scope: cluster
        annotations:
          summary: "The archive of {{ $labels.broker }} is {{ $value | humanizeDuration }} behind"
          description: "A restore would lose the messages since. triad status names the cause."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/backup.md#is-the-archive-restorable"

      - alert: TriadArchiveNotRestorable
        expr: max by (namespace, cluster, broker) (triad_archive_restorable_age_seconds * on (job, instance) group_left (cluster, broker) triad_node_info) > 300
        for: 2m
        labels:
          severity: critical
          scope: cluster
        annotations:
          summary: "A restore of {{ $labels.broker }} would fail, or lose more than 5 minutes"
          description: "triad status names the newest restorable moment, the cause and the files."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/backup.md#is-the-archive-restorable"

      - alert: TriadWrongClock
        expr: abs(triad_clock_offset_seconds) > 5
        for: 2m
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from its broker group's time by {{ $value | humanizeDuration }}"
          description: "The node expires no messages. Correct the clock; triad status says whether it needs a confirmation."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/troubleshooting.md#a-clock-is-wrong"

      - alert: TriadBrokerGroupTimesDiffer
        expr: abs(triad_time_seconds - timestamp(triad_time_seconds)) > 30
        for: 2m
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "The broker group of {{ $labels.instance }} keeps a time that is off by {{ $value | humanizeDuration }}"
          description: "Most of its clocks are wrong, or that of Prometheus is. triad status compares the broker groups."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/troubleshooting.md#a-clock-is-wrong"

      - alert: TriadSubscriptionConflict
        expr: |
          max without (kind, subject, severity, blocking) (triad_condition_owner{kind="subscriptions-differ"})
            or on (job, instance) triad_consumer_groups_in_conflict > 0
        for: 5m
        labels:
          severity: warning
          scope: application
        annotations:
          summary: "Members of {{ or $labels.consumer_group `a consumer group` }} on {{ $labels.instance }} have different subscriptions"
          description: "Some members are idle, or the consumer group misses messages. triad status names it."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/develop/deployments.md"

      - alert: TriadCertificateExpiring
        expr: triad_tls_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        for: 10m
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "The {{ $labels.use }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Replace its file, for example with triad cert renew. The server needs no restart."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/rotation.md#renew-a-certificate"

      - alert: TriadCertificateNotReloaded
        expr: triad_tls_reload_failed > 0
        for: 5m
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "{{ $labels.instance }} cannot use the changed files of its {{ $labels.use }} certificate"
          description: "It keeps the previous ones. Its log has the reason; repair the files before it restarts."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/rotation.md#renew-a-certificate"

      # This alert and the next fire once for each team that has the condition. Their value is that of the whole broker group.
      - alert: TriadTransactionOpen
        expr: |
          max by (namespace, cluster, broker, team) (
            triad_transaction_oldest_age_seconds * on (job, instance) group_left (cluster, broker) triad_leader
              * on (job, instance) group_right (namespace, cluster, broker)
            group by (job, instance, team) (triad_condition_owner{kind="open-transactions"} or on (job, instance) triad_leader)
          ) > 300
        for: 2m
        labels:
          severity: warning
          scope: application
        annotations:
          summary: "A transaction in {{ $labels.broker }} has been open for {{ $value | humanizeDuration }}"
          description: "triad transaction list names its producer group. Start a producer of it, and check its database."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/stuck-transactions.md"

      - alert: TriadTransactionsParked
        expr: |
          max by (namespace, cluster, broker, team) (
            triad_transactions_parked * on (job, instance) group_left (cluster, broker) triad_leader
              * on (job, instance) group_right (namespace, cluster, broker)
            group by (job, instance, team) (triad_condition_owner{kind="parked-transactions"} or on (job, instance) triad_leader)
          ) > 0
        for: 2m
        labels:
          severity: critical
          scope: application
        annotations:
          summary: "{{ $value }} transactional messages in {{ $labels.broker }} have run out of checks"
          description: "Repair the producers, then run triad transaction recheck --parked."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/stuck-transactions.md"

      - alert: TriadSlowSends
        expr: histogram_quantile(0.99, rate(triad_send_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "1% of the sends on {{ $labels.instance }} take more than {{ $value | humanizeDuration }}"
          description: "Check the fsync time of the disks and the links between the nodes."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/monitoring.md#a-node-is-slow"

      # Response code 2 is SYSTEM_BUSY.
      - alert: TriadOverloaded
        expr: rate(triad_requests_unsuccessful_total{code="2"}[5m]) > 1
        for: 5m
        labels:
          severity: warning
          scope: cluster
        annotations:
          summary: "{{ $labels.instance }} refuses requests because it is overloaded"
          description: "Slow the clients down or add a broker group."
          runbook_url: "{{ $externalLabels.triadmq_docs }}docs/operate/monitoring.md#a-node-is-slow"
