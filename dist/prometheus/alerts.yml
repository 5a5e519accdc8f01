# Alerts for Perigee's servers, gateways and relays in the job "perigee". docs/monitoring.md explains them.
#
# A rule for a counter has two parts, because increase() does not see what was counted before the first scrape, or
# during a gap at the start of its range. The second part compares with the last value before that range, which a
# failed scrape does not hide.
groups:
  - name: perigee-servers
    rules:
      - alert: PerigeeNoTargets
        expr: absent(up{job="perigee"})
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Prometheus has no target in the job perigee."}
      - alert: PerigeeServerDown
        expr: up{job="perigee"} == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} does not answer scrapes."}
      - alert: PerigeeServerUnhealthy
        expr: perigee_healthy == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} is stale or cannot serve. Its /health names the reason."}
      - alert: PerigeeBrokerAway
        expr: perigee_nameserver_away_brokers > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            A broker is away, so its readers and the sends for its keys wait. 'perigee cluster' names it. Start it, or
            run 'perigee cluster remove NAME' if it never returns.
      - alert: PerigeeCredentialsExpire
        expr: perigee_credentials_expiry_time_seconds - time() < 30 * 86400
        labels: {severity: warning}
        annotations: {summary: "The credentials of {{ $labels.instance }} end within 30 days, or have ended."}
      # Each line names a series that exists, and the figures of other rules that must exist beside it.
      - alert: PerigeeFigureMissing
        expr: |
          (up{job="perigee"} == 1 unless on (instance) perigee_healthy)
          or (perigee_security_mode{mode!="off"} unless on (instance) perigee_credentials_expiry_time_seconds)
          or (perigee_term unless (perigee_leader and perigee_disk_free_bytes and perigee_disk_size_bytes > 0
            and perigee_disk_full and perigee_replica_short_log and perigee_record_awaited
            and perigee_log_held_by_service and perigee_log_segments_removed_early_total and perigee_errors_total
            and perigee_corrupt_records_total and perigee_repaired_records_total
            and perigee_reader_waiting and perigee_reader_skipped_messages_total
            and perigee_transactions_age_seconds and perigee_transactions_given_up_total))
          or (perigee_nameserver_brokers unless perigee_nameserver_away_brokers)
          or (perigee_group_lag_messages unless perigee_group_lag_seconds
            unless on (instance, group, topic) perigee_reader_waiting{cause="damage"})
          or (perigee_group_lag_messages unless on (instance, group) perigee_group_expired_messages)
          or (perigee_group_waiting_retries unless (perigee_group_dead_letters and perigee_group_expired_dead_letters))
          or ((perigee_service_instances or perigee_service_snapshot_expired) unless (perigee_service_instances
            and perigee_service_snapshot_expired and perigee_service_snapshot_age_seconds))
          or (perigee_feed_position unless on (instance, feed) perigee_feed_state)
          or (perigee_gateway_brokers > 0 unless on (instance) perigee_gateway_stale)
          or (perigee_gateway_stale unless perigee_gateway_oneway_waiting)
          or (perigee_gateway_brokers unless on (instance) perigee_gateway_oneway_refused_total)
          or (perigee_relay_active unless (perigee_relay_lag_seconds and perigee_relay_retention_left_seconds))
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} does not export a figure that another alert needs."}

  - name: perigee-brokers
    rules:
      - alert: PerigeeBrokerDown
        expr: group by (broker) (max_over_time(perigee_leader[1d])) unless group by (broker) (perigee_leader)
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "All replicas of broker {{ $labels.broker }} are down."}
      - alert: PerigeeNoLeader
        expr: sum by (broker) (perigee_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The running replicas of broker {{ $labels.broker }} have no master or leader."}
      - alert: PerigeeTwoLeaders
        expr: sum by (broker) (perigee_leader) > 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Broker {{ $labels.broker }} has {{ $value }} masters or leaders."}
      - alert: PerigeeDiskLow
        expr: perigee_disk_free_bytes / perigee_disk_size_bytes < 0.25 and perigee_disk_free_bytes < 12 * 2 ^ 30
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The disk of {{ $labels.instance }} fills. Free some space, or run 'perigee broker trim'."}
      # On a large disk the last gigabytes go within minutes, so this rule follows the trend of the last hour.
      - alert: PerigeeDiskFilling
        expr: |
          perigee_disk_free_bytes / perigee_disk_size_bytes < 0.4
          and predict_linear(perigee_disk_free_bytes[1h], 12 * 3600) < 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "At this rate the disk of {{ $labels.instance }} is full within 12 hours."}
      - alert: PerigeeDiskFull
        expr: perigee_disk_full > 0
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} refuses messages. Free some space, or run 'perigee broker trim'."}
      - alert: PerigeeLogHeldByService
        expr: perigee_log_held_by_service > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "Retention of {{ $labels.instance }} waits for a service. Its log names the fix (PG-2131)."}
      - alert: PerigeeShortLog
        expr: perigee_replica_short_log > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} lacks old messages of its leader. Its server.log names the fix."}
      - alert: PerigeeRecordAwaited
        expr: perigee_record_awaited > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} waits for a damaged record. Its server.log names the fix."}
      - alert: PerigeeRemovedEarly
        expr: |
          increase(perigee_log_segments_removed_early_total[1d]) > 0
          or (perigee_log_segments_removed_early_total > 0
            unless perigee_log_segments_removed_early_total
            == last_over_time(perigee_log_segments_removed_early_total[7d] offset 1d))
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has removed messages early, because its disk is nearly full."}
      - alert: PerigeeCorruptRecords
        expr: |
          increase(perigee_corrupt_records_total[1d]) > 0
          or (perigee_corrupt_records_total > 0
            unless perigee_corrupt_records_total == last_over_time(perigee_corrupt_records_total[7d] offset 1d))
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has met a damaged record. Its server.log names the fix."}
      - alert: PerigeeRepairedRecords
        expr: |
          increase(perigee_repaired_records_total[1d]) > 0
          or (perigee_repaired_records_total > 0
            unless perigee_repaired_records_total == last_over_time(perigee_repaired_records_total[7d] offset 1d))
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has repaired a record from another replica. Check its disk."}
      - alert: PerigeeErrors
        expr: |
          increase(perigee_errors_total[1h]) > 0
          or (perigee_errors_total > 0
            unless perigee_errors_total == last_over_time(perigee_errors_total[7d] offset 1h))
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has logged errors in its server.log."}

  - name: perigee-applications
    rules:
      - alert: PerigeeGroupLate
        expr: max by (broker, group, topic) (perigee_group_lag_seconds and on (instance) perigee_leader == 1) > 60
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "Group {{ $labels.group }} is late in topic {{ $labels.topic }}."}
      - alert: PerigeeMessagesExpired
        expr: max by (broker, group) (perigee_group_expired_messages and on (instance) perigee_leader == 1) > 0
        labels: {severity: critical}
        annotations:
          summary: "Retention has removed messages that group {{ $labels.group }} has not read."
          description: "To see their topics and the command that gives them up, run: perigee groups describe {{ $labels.group }}"
      - alert: PerigeeReaderWaiting
        expr: max by (broker, group, topic, cause) (perigee_reader_waiting) > 0
        labels: {severity: critical}
        annotations:
          summary: "A reader of {{ $labels.topic }} waits at missing messages ({{ $labels.cause }})."
          description: >-
            To give them up, run: perigee groups skip {{ $labels.group }} --topic {{ $labels.topic }}
            (for the cause away, start the broker that is away, or run: perigee cluster remove NAME)
      # A group has no series until it skips, so the third part also sees the same count again after a restart.
      - alert: PerigeeMessagesSkipped
        expr: |
          increase(perigee_reader_skipped_messages_total{group!=""}[1d]) > 0
          or (perigee_reader_skipped_messages_total{group!=""}
            unless perigee_reader_skipped_messages_total
            == last_over_time(perigee_reader_skipped_messages_total[7d] offset 1d))
          or ((perigee_reader_skipped_messages_total{group!=""} unless perigee_reader_skipped_messages_total offset 1d)
            and on (instance) up{job="perigee"} offset 1d == 1)
        labels: {severity: critical}
        annotations: {summary: "Group {{ $labels.group }} has skipped messages that were removed or damaged."}
      - alert: PerigeeDeadLetters
        expr: sum by (group) (perigee_group_dead_letters and on (instance) perigee_leader == 1) > 0
        labels: {severity: warning}
        annotations: {summary: "Group {{ $labels.group }} has given up on {{ $value }} messages."}
      - alert: PerigeeDeadLettersExpired
        expr: sum by (group) (perigee_group_expired_dead_letters and on (instance) perigee_leader == 1) > 0
        labels: {severity: critical}
        annotations: {summary: "Retention has removed dead letters of group {{ $labels.group }} before a resend."}
      - alert: PerigeeTransactionOpen
        expr: max by (broker) (perigee_transactions_age_seconds) > 600
        labels: {severity: warning}
        annotations:
          summary: >-
            A transaction at broker {{ $labels.broker }} has been open for more than ten minutes. Start its producer,
            or run 'perigee transactions commit --group GROUP' or its rollback.
      - alert: PerigeeTransactionsGivenUp
        expr: |
          increase(perigee_transactions_given_up_total[1h]) > 0
          or (perigee_transactions_given_up_total > 0
            unless perigee_transactions_given_up_total
            == last_over_time(perigee_transactions_given_up_total[7d] offset 1h))
        labels: {severity: critical}
        annotations: {summary: "Broker {{ $labels.broker }} has moved messages to TRANS_CHECK_MAX_TIME_TOPIC."}

  - name: perigee-services
    rules:
      - alert: PerigeeServiceNoStandby
        expr: perigee_service_instances == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Service {{ $labels.service }} has no standby."}
      - alert: PerigeeServiceDown
        expr: perigee_service_instances == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Service {{ $labels.service }} has no instance."}
      - alert: PerigeeServiceStale
        expr: perigee_service_snapshot_age_seconds > 3600
        labels: {severity: warning}
        annotations: {summary: "Service {{ $labels.service }} has stored no snapshot for an hour."}
      - alert: PerigeeServiceSnapshotExpired
        expr: perigee_service_snapshot_expired > 0
        labels: {severity: critical}
        annotations:
          summary: "Service {{ $labels.service }} may have its state in memory only. Do not stop it."
          description: "If it has stopped, 'perigee groups skip' gives up the inputs that it has missed."

  - name: perigee-feeds
    rules:
      - alert: PerigeeFeedLost
        expr: perigee_feed_state{state="lost"} > 0
        labels: {severity: critical}
        annotations:
          summary: "Feed {{ $labels.feed }} has stopped without closing."
          description: "Start it again. If it is no longer needed, run 'perigee feeds delete {{ $labels.feed }}'."

  - name: perigee-gateways
    rules:
      - alert: PerigeeGatewayStale
        expr: perigee_gateway_stale > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Consumers at {{ $labels.instance }} may miss new messages of {{ $labels.broker }}."}
      - alert: PerigeeGatewayOneWayWaiting
        expr: perigee_gateway_oneway_waiting > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "One-way sends wait for {{ $labels.broker }} at {{ $labels.instance }}. Do not stop it."}
      - alert: PerigeeGatewayOneWayLost
        expr: |
          increase(perigee_gateway_oneway_refused_total{kind="send"}[1d]) > 0
          or (perigee_gateway_oneway_refused_total{kind="send"} > 0
            unless perigee_gateway_oneway_refused_total{kind="send"}
            == last_over_time(perigee_gateway_oneway_refused_total{kind="send"}[7d] offset 1d))
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has refused one-way sends, and their producers get no error."}

  - name: perigee-relays
    rules:
      - alert: PerigeeRelayLate
        expr: perigee_relay_lag_seconds > 60
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "Relay {{ $labels.relay }} is late."}
      - alert: PerigeeRelayRetention
        expr: perigee_relay_retention_left_seconds < 3600
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Relay {{ $labels.relay }} can lose messages to retention within an hour, or cannot tell."}
