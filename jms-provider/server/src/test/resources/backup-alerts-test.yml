# For `promtool test rules`. Its clock starts at Unix time 0, so each series starts after two days.
rule_files:
  - ../../../../../docs/operations/monitoring/epona-alerts.yml
evaluation_interval: 5m
tests:
  - name: a backup counts for 25 hours, also after a restart or failover, and only for its own broker or cluster
    interval: 5m
    input_series:
      - {series: 'epona_journal_bytes{job="epona", instance="restarted"}', values: '_x576 1x330'}
      - {series: 'epona_last_backup_time_seconds{job="epona", instance="restarted"}', values: '_x576 172800x10 0x319'}
      - {series: 'epona_journal_bytes{job="epona", instance="never"}', values: '_x576 1x330'}
      - {series: 'epona_last_backup_time_seconds{job="epona", instance="never"}', values: '_x576 0x330'}
      - {series: 'epona_journal_bytes{job="epona", instance="in-memory"}', values: '_x576 0x330'}
      - {series: 'epona_last_backup_time_seconds{job="epona", instance="in-memory"}', values: '_x576 0x330'}
      - {series: 'epona_cluster_node{job="epona", instance="n0"}', values: '_x576 0x10 stale'}
      - {series: 'epona_journal_bytes{job="epona", instance="n0"}', values: '_x576 1x10 stale'}
      - {series: 'epona_last_backup_time_seconds{job="epona", instance="n0"}', values: '_x576 172800x10 stale'}
      - {series: 'epona_cluster_node{job="epona", instance="n1"}', values: '_x576 1x330'}
      - {series: 'epona_journal_bytes{job="epona", instance="n1"}', values: '_x587 1x319'}
      - {series: 'epona_last_backup_time_seconds{job="epona", instance="n1"}', values: '_x587 0x319'}
    alert_rule_test:
      - alertname: EponaBackupTooOld
        eval_time: 73h55m
        exp_alerts:
          - exp_labels: {severity: warning, job: epona, instance: never}
            exp_annotations: {summary: "never has no backup of the last 25 hours"}
      - alertname: EponaBackupTooOld
        eval_time: 74h
        exp_alerts:
          - exp_labels: {severity: warning, job: epona, instance: never}
            exp_annotations: {summary: "never has no backup of the last 25 hours"}
          - exp_labels: {severity: warning, job: epona, instance: restarted}
            exp_annotations: {summary: "restarted has no backup of the last 25 hours"}
          - exp_labels: {severity: warning, job: epona, instance: n1}
            exp_annotations: {summary: "n1 has no backup of the last 25 hours"}
