# Alert rules for Prometheus: name this file in rule_files. What to do about each is in the manual's page on monitoring.
groups:
  - name: epona
    rules:
      - alert: EponaDown
        expr: up{job="epona"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: EponaDiskFull
        expr: epona_disk_full == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses messages: its disk is full"
      - alert: EponaHeapBudget
        expr: epona_heap_budget_used_bytes > 0.8 * epona_heap_budget_bytes
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is near its heap budget, at which it rejects producers"
      - alert: EponaSocketBufferBudget
        expr: epona_socket_buffer_bytes > 0.8 * epona_socket_buffer_budget_bytes
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} slows clients down for lack of direct memory"
      - alert: EponaSocketBudget
        expr: epona_sockets > 0.8 * epona_socket_budget
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is near its budget of sockets, at which it rejects connections"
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
      - alert: EponaDamageInTransit
        expr: increase(epona_damaged_in_transit_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sees messages damaged on the network"
      - alert: EponaDiskFillsUp
        expr: predict_linear(epona_disk_free_bytes[1h], 4 * 3600) < 0 and epona_disk_free_bytes < 20e9
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} will have filled its disk within four hours"
      - alert: EponaSlowDisk
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(epona_sync_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} waits for its disk: one sync in a hundred takes more than 0.25 s"
      - alert: EponaDeadLetters
        expr: increase(epona_dead_lettered_messages_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} gave up {{ $value | humanize }} messages that were delivered too often"
      - alert: EponaQueueStandsStill
        expr: >-
          epona_destination_oldest_message_age_seconds > 300
          and epona_destination_consumers > 0
          and rate(epona_destination_acknowledged_messages_total[5m]) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.destination }} has consumers, and messages that none of them takes"
      - alert: EponaSlowConsumers
        expr: epona_slow_consumers > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} consumers that keep others waiting: epona status names them"
      - alert: EponaProducersWait
        expr: epona_waiting_producers > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} holds back {{ $value }} producers: it has no room for more messages"
      - alert: EponaTransactionInDoubt
        expr: epona_oldest_prepared_branch_age_seconds > 600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a transaction that has waited for its decision for {{ $value | humanizeDuration }}"
  # If one job scrapes several clusters, give the targets of each a label `cluster`.
  - name: epona-cluster
    rules:
      # A node that is cut off sees no quorum either, so this takes the best view.
      - alert: EponaClusterNoQuorum
        expr: max by (job, cluster) (epona_cluster_has_quorum) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "the cluster has no quorum, and serves no clients"
      - alert: EponaClusterDiverged
        expr: epona_cluster_diverged == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} keeps committed data that the quorum lacks: epona status names the directory"
      - alert: EponaClusterRedundancyLost
        expr: >-
          max by (job, cluster, member) (
            epona_cluster_member_healthy and on (job, cluster, instance) epona_cluster_role{role="leader"} == 1
          ) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "node {{ $labels.member }} does not count towards the quorum: epona status says why"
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
