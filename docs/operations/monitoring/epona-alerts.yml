# Prometheus alert rules: list this file in rule_files. The manual's monitoring page describes how to respond to each alert.
groups:
  - name: epona
    rules:
      - alert: EponaDown
        expr: up{job="epona"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is down"
      # Service discovery drops a pod that is deleted or cannot be scheduled, and EponaDown then has no series to look at.
      - alert: EponaTargetVanished
        expr: max_over_time(up{job="epona"}[1d]) unless on (namespace, instance) up{job="epona"}
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is no longer among the targets of Prometheus"
      # EponaTargetVanished ends after a day, and cannot report a target that Prometheus has never seen.
      - alert: EponaNoTargets
        expr: absent_over_time(up{job="epona"}[1d])
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus has no target in the job epona"
      # A broker with a second site responds to scrapes before it serves. Only a serving broker has a start time.
      - alert: EponaNotServing
        expr: >-
          up == 1 and on (job, instance) epona_build_info
          unless on (job, instance) (epona_start_time_seconds or epona_cluster_node or epona_site_role{role=~"standby|fenced"} == 1)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is running, but serves no clients: see its /health/ready"
      # Scrapes succeed while an fsync hangs, and EponaSlowDisk sees the fsync only when it returns.
      - alert: EponaJournalStalled
        expr: epona_journal_pending_bytes > 0 and epona_journal_durable_position_bytes == epona_journal_durable_position_bytes offset 1m
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} confirms no writes: its disk hangs or is full"
      - alert: EponaDiskFull
        expr: epona_disk_full == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} rejects messages: its disk is full"
      - alert: EponaHeapBudget
        expr: epona_heap_budget_used_bytes > 0.8 * epona_heap_budget_bytes
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is near its heap budget, at which it rejects producers"
      # Each direction has half of the budget, and slow consumers are throttled at half of that. This is 80 % of a quarter.
      - alert: EponaSocketBufferBudget
        expr: epona_socket_buffer_bytes > 0.2 * epona_socket_buffer_budget_bytes
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is near its socket buffer budget, at which it throttles clients"
      - alert: EponaSocketBudget
        expr: epona_sockets > 0.8 * epona_socket_budget
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is near its socket budget, at which it rejects connections"
      - alert: EponaGatewayBackpressure
        expr: epona_gateway_paused_senders + epona_gateway_paused_receivers > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} pauses AMQP or STOMP clients for lack of memory"
      - alert: EponaQuarantine
        expr: epona_quarantined_messages > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} damaged messages in epona.quarantine"
      - alert: EponaJournalDamaged
        expr: increase(epona_damaged_records_total[1h]) > 0 or (epona_damaged_records_total > 0 and time() - epona_start_time_seconds < 3600)
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} found damage in its journal: check its disk"
      - alert: EponaBackgroundJobFailing
        expr: epona_background_job_failing == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a background job that keeps failing: see epona status, and check its disk"
      - alert: EponaDamageInTransit
        expr: increase(epona_damaged_in_transit_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} detected messages corrupted in transit"
      - alert: EponaDiskFillsUp
        expr: predict_linear(epona_disk_free_bytes[1h], 4 * 3600) < 0 and epona_disk_free_bytes < 20e9
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} will run out of disk space within four hours"
      # For daily backups. The metric is 0 after a restart or failover, so this looks back, in a cluster at all nodes.
      - alert: EponaBackupTooOld
        expr: >-
          epona_journal_bytes > 0
          unless on (job, instance) time() - max_over_time(epona_last_backup_time_seconds[25h]) < 25 * 3600
          unless (epona_journal_bytes and on (job, instance) epona_cluster_node and on (job, cluster) (
            time() - max_over_time(epona_last_backup_time_seconds[25h]) < 25 * 3600
            and on (job, instance) max_over_time(epona_cluster_node[25h])
          ))
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no backup of the last 25 hours"
      - alert: EponaSlowDisk
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(epona_sync_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a slow disk: the 99th percentile of fsync latency is above 0.25 s"
      - alert: EponaDeadLetters
        expr: increase(epona_dead_lettered_messages_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} dead-lettered {{ $value | humanize }} messages after too many deliveries"
      - alert: EponaAckTimeouts
        expr: increase(epona_ack_timeouts_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} revoked {{ $value | humanize }} deliveries at the acknowledgement timeout: its log names the consumers"
      - alert: EponaQueueStandsStill
        expr: >-
          epona_destination_oldest_message_age_seconds > 300
          and epona_destination_consumers > 0
          and rate(epona_destination_acknowledged_messages_total[5m]) == 0
          unless epona_destination_throttled == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.destination }} is stalled: it has consumers, but no message is being acknowledged"
      # Exclude your own dead-letter queues too, and the queues that a job drains only occasionally.
      - alert: EponaQueueWithoutConsumer
        expr: >-
          epona_destination_oldest_message_age_seconds{destination=~"queue://.*", destination!~"queue://(DLQ([.].*)?|epona[.]quarantine)"} > 300
          and epona_destination_consumers == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.destination }} has no consumer, and its oldest message has waited {{ $value | humanizeDuration }}"
      # A peak is meant to be throttled. A backlog that has grown for an hour is no peak.
      - alert: EponaDeliveryRateTooLow
        expr: >-
          avg_over_time(epona_destination_throttled[10m]) > 0.5
          and deriv(epona_destination_messages[10m]) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.destination }} receives more messages than its deliveryRate lets out"
      - alert: EponaSlowConsumers
        expr: epona_slow_consumers > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} slow consumers: see epona status"
      - alert: EponaProducersWait
        expr: epona_waiting_producers > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} blocks {{ $value }} producers by flow control"
      - alert: EponaTransactionInDoubt
        expr: epona_oldest_prepared_branch_age_seconds > 600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has had an XA transaction in doubt for {{ $value | humanizeDuration }}"
  # Other applications export the same JVM and process metrics, so epona_build_info selects the brokers.
  - name: epona-process
    rules:
      - alert: EponaCertificateExpiresSoon
        expr: epona_certificate_expiry_time_seconds - time() < 14 * 86400 >= 86400
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.setting }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}: renew it"
      - alert: EponaCertificateExpires
        expr: epona_certificate_expiry_time_seconds - time() < 86400
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.setting }} of {{ $labels.instance }} expires within a day, or has expired: renew it"
      - alert: EponaReloadFailed
        expr: epona_reload_failed == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot reload a changed file, and may not restart: see epona status"
      - alert: EponaOpenFiles
        expr: process_open_fds > 0.9 * process_max_fds and on (job, instance) epona_build_info
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses over 90 % of its open file limit"
      # The cycles of ZGC and Shenandoah run concurrently, and do not pause the broker.
      - alert: EponaGarbageCollection
        expr: >-
          sum without (gc) (rate(jvm_gc_collection_seconds_sum{gc!~".*Cycles"}[5m])) > 0.2
          and on (job, instance) epona_build_info
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time in garbage collection: raise its heap"
      - alert: EponaRestarts
        expr: changes(process_start_time_seconds[30m]) > 2 and on (job, instance) epona_build_info
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in 30 minutes"
  # If one job scrapes several clusters, give the targets of each a label `cluster`.
  - name: epona-cluster
    rules:
      # A partitioned node also sees no quorum, so use the maximum over all nodes.
      - alert: EponaClusterNoQuorum
        expr: max by (job, cluster) (epona_cluster_has_quorum) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "the cluster has no quorum, and serves no clients"
      # Only a serving broker has a start time. The leader of a standby or fenced site is not meant to serve.
      - alert: EponaClusterNotServing
        expr: >-
          max by (job, cluster) (epona_cluster_has_quorum) == 1
          unless on (job, cluster) (
            (epona_start_time_seconds or epona_site_role{role=~"standby|fenced"} == 1) and on (job, instance) epona_cluster_node
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the cluster has a quorum, but no node reports that it serves clients: see the leader's log"
      - alert: EponaClusterDiverged
        expr: epona_cluster_diverged == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} holds committed data that the quorum lacks: epona status shows the directory"
      # A node repairs a damaged journal with a resync, so EponaJournalDamaged does not report that damage.
      - alert: EponaClusterResync
        expr: increase(epona_cluster_resyncs_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has resynced: if its log gives damage as the reason, check its disk"
      - alert: EponaClusterRedundancyLost
        expr: >-
          max by (job, cluster, member) (
            epona_cluster_member_healthy and on (job, cluster, instance) epona_cluster_role{role="leader"} == 1
          ) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "node {{ $labels.member }} does not count towards the quorum: see epona status"
      # Only the leader measures lag. A member that is silent, too, is lost redundancy.
      - alert: EponaClusterReplicationLag
        expr: >-
          max by (job, cluster, member) (
            epona_cluster_member_lag_seconds and epona_cluster_member_silence_seconds < 5
            and on (job, cluster, instance) epona_cluster_role{role="leader"} == 1
          ) > 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "replication to node {{ $labels.member }} lags by {{ $value | humanizeDuration }}: see epona status"
      - alert: EponaClusterClockOffset
        expr: >-
          max by (job, cluster, member) (
            abs(epona_cluster_member_clock_offset_seconds) and epona_cluster_member_silence_seconds < 5
          ) > 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the clock of node {{ $labels.member }} is off by {{ $value | humanizeDuration }}: synchronize it"
      - alert: EponaClusterFrequentElections
        expr: max by (job, cluster) (increase(epona_cluster_elections_total[15m])) > 5
        labels:
          severity: warning
        annotations:
          summary: "the cluster had more than 5 elections in 15 minutes"
      - alert: EponaClusterDroppedDatagrams
        expr: increase(epona_cluster_dropped_datagrams_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps dropping altered, replayed or foreign datagrams"
      - alert: EponaClusterMixedVersions
        expr: >-
          count by (job, cluster) (
            count by (job, cluster, version) (epona_build_info and on (job, instance) epona_cluster_node)
          ) > 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "the nodes have run different versions for an hour: finish the upgrade"
  - name: epona-quotas
    rules:
      - alert: EponaQuotaNearlyUsed
        expr: epona_quota_used{quota!="sendBytesPerSecond"} > 0.8 * epona_quota_limit
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "user {{ $labels.user }} is near the quota {{ $labels.quota }} on {{ $labels.instance }}"
      # A user's series begins with the first login, so increase() misses the rejections before its first scrape.
      - alert: EponaQuotaExceeded
        expr: >-
          increase(epona_quota_rejections_total[10m]) > 0
          or (
            epona_quota_rejections_total > 0 and on (job, instance) up offset 10m
            unless max_over_time(epona_quota_rejections_total[1d] offset 10m)
          )
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejects requests of user {{ $labels.user }} for the quota {{ $labels.quota }}"
      - alert: EponaUserThrottled
        expr: rate(epona_quota_throttled_seconds_total[5m]) > 0.5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} throttles the producers of user {{ $labels.user }}"
  # If one job scrapes several sharded deployments, give the targets of each a label `deployment`.
  - name: epona-shards
    rules:
      - alert: EponaShardMoveStuck
        expr: max by (job, deployment) (epona_shard_move_phase_age_seconds) >= 600
        labels:
          severity: warning
        annotations:
          summary: "a move has been in the same phase for {{ $value | humanizeDuration }}: see epona shards status"
      - alert: EponaShardCommitUnsettled
        expr: epona_shard_oldest_unsettled_commit_age_seconds >= 60
        labels:
          severity: warning
        annotations:
          summary: "shard {{ $labels.shard }} has had an unsettled commit for {{ $value | humanizeDuration }}"
      - alert: EponaShardNotReconciled
        expr: epona_shard_restored_from_time_seconds > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "shard {{ $labels.shard }} was restored alone, and serves no clients: run epona shards resume"
      - alert: EponaShardMapsDiffer
        expr: max by (job, deployment) (epona_shard_map_version) != min by (job, deployment) (epona_shard_map_version)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a shard has an old shard map: run epona shards resume"
      - alert: EponaShardUsersDiffer
        expr: max by (job, deployment) (epona_shard_access_hash) != min by (job, deployment) (epona_shard_access_hash)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the shards have different users, roles or permissions: give all the same files"
      - alert: EponaShardDefinitionsDiffer
        expr: >-
          max by (job, deployment) (epona_shard_definitions_hash)
          != min by (job, deployment) (epona_shard_definitions_hash)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the shards have different subscriptions or properties: see epona shards status"
      - alert: EponaShardNotConnected
        expr: epona_shard_supervisor_connected == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "shard {{ $labels.shard }} has no working connection to all other shards: see epona shards status"
  # Both sites report a problem, so a Prometheus that scrapes only one of them alerts too.
  - name: epona-site
    rules:
      # Only the primary measures lag. A problem has its own alert.
      - alert: EponaSiteLag
        expr: >-
          epona_site_lag_seconds > 30
          and ignoring (role) epona_site_role{role="primary"} == 1
          unless ignoring (problem) min_over_time(epona_site_problem[2m]) == 1
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "the standby of {{ $labels.instance }} is {{ $value | humanizeDuration }} behind"
      - alert: EponaSiteSilent
        expr: epona_site_silence_seconds > 60
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has not heard from the other site for {{ $value | humanizeDuration }}"
      - alert: EponaSiteCutOff
        expr: epona_site_problem{problem=~"cut_off|log_not_kept"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reports that the primary no longer keeps the log for the standby: see epona site status"
      - alert: EponaSiteFenced
        expr: epona_site_problem{problem="fenced"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reports that the former primary is fenced: take its loss report or a journal export, and reseed it"
      # During a switchover, neither site is the primary for a moment.
      - alert: EponaSiteProblem
        expr: epona_site_problem{problem!~"unreachable|cut_off|log_not_kept|fenced"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "site replication has the problem {{ $labels.problem }} at {{ $labels.instance }}: see epona site status"
