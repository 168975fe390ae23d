# For `promtool test rules`. Deployment a has the fault, and b is healthy.
rule_files:
  - ../../../../../docs/operations/monitoring/epona-alerts.yml
evaluation_interval: 1m
tests:
  - name: a move is stuck after ten minutes in one phase, even if a shard has restarted
    interval: 1m
    input_series:
      - {series: 'epona_shard_move_phase_age_seconds{job="epona", deployment="a", shard="0"}', values: '0+60x20'}
      - {series: 'epona_shard_move_phase_age_seconds{job="epona", deployment="a", shard="1"}', values: '0+60x7 0+60x12'}
      - {series: 'epona_shard_move_phase_age_seconds{job="epona", deployment="b", shard="0"}', values: '0+60x8 0+60x8 0x3'}
    alert_rule_test:
      - alertname: EponaShardMoveStuck
        eval_time: 9m
        exp_alerts: []
      - alertname: EponaShardMoveStuck
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: epona, deployment: a}
            exp_annotations: {summary: "a move has been in the same phase for 10m 0s: see epona shards status"}
  - name: a commit is unsettled after a minute
    interval: 1m
    input_series:
      - {series: 'epona_shard_oldest_unsettled_commit_age_seconds{job="epona", deployment="a", shard="1"}', values: '0 59 60'}
      - {series: 'epona_shard_oldest_unsettled_commit_age_seconds{job="epona", deployment="b", shard="1"}', values: '10 10 10'}
    alert_rule_test:
      - alertname: EponaShardCommitUnsettled
        eval_time: 1m
        exp_alerts: []
      - alertname: EponaShardCommitUnsettled
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: epona, deployment: a, shard: "1"}
            exp_annotations: {summary: "shard 1 has had an unsettled commit for 1m 0s"}
  - name: a restored shard that is reconciled at once causes no alert
    interval: 1m
    input_series:
      - {series: 'epona_shard_restored_from_time_seconds{job="epona", deployment="a", shard="1"}', values: '5x3'}
      - {series: 'epona_shard_restored_from_time_seconds{job="epona", deployment="b", shard="1"}', values: '5 0x2'}
    alert_rule_test:
      - alertname: EponaShardNotReconciled
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: epona, deployment: a, shard: "1"}
            exp_annotations: {summary: "shard 1 was restored alone, and serves no clients: run epona shards resume"}
  - name: only a lasting difference of map_version within one deployment counts
    interval: 1m
    input_series:
      - {series: 'epona_shard_map_version{job="epona", deployment="a", shard="0"}', values: '7x9'}
      - {series: 'epona_shard_map_version{job="epona", deployment="a", shard="1"}', values: '6x9'}
      - {series: 'epona_shard_map_version{job="epona", deployment="b", shard="0"}', values: '3x9'}
      - {series: 'epona_shard_map_version{job="epona", deployment="b", shard="1"}', values: '2x2 3x6'}
    alert_rule_test:
      - alertname: EponaShardMapsDiffer
        eval_time: 4m
        exp_alerts: []
      - alertname: EponaShardMapsDiffer
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: epona, deployment: a}
            exp_annotations: {summary: "a shard has an old shard map: run epona shards resume"}
  - name: only a lasting difference of access_hash within one deployment counts
    interval: 1m
    input_series:
      - {series: 'epona_shard_access_hash{job="epona", deployment="a", shard="0"}', values: '7x9'}
      - {series: 'epona_shard_access_hash{job="epona", deployment="a", shard="1"}', values: '6x9'}
      - {series: 'epona_shard_access_hash{job="epona", deployment="b", shard="0"}', values: '3x9'}
      - {series: 'epona_shard_access_hash{job="epona", deployment="b", shard="1"}', values: '2x2 3x6'}
    alert_rule_test:
      - alertname: EponaShardUsersDiffer
        eval_time: 4m
        exp_alerts: []
      - alertname: EponaShardUsersDiffer
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: epona, deployment: a}
            exp_annotations: {summary: "the shards have different users, roles or permissions: give all the same files"}
  - name: only a lasting difference of definitions_hash within one deployment counts
    interval: 1m
    input_series:
      - {series: 'epona_shard_definitions_hash{job="epona", deployment="a", shard="0"}', values: '7x9'}
      - {series: 'epona_shard_definitions_hash{job="epona", deployment="a", shard="1"}', values: '0x9'}
      - {series: 'epona_shard_definitions_hash{job="epona", deployment="b", shard="0"}', values: '3x9'}
      - {series: 'epona_shard_definitions_hash{job="epona", deployment="b", shard="1"}', values: '2x2 3x6'}
    alert_rule_test:
      - alertname: EponaShardDefinitionsDiffer
        eval_time: 4m
        exp_alerts: []
      - alertname: EponaShardDefinitionsDiffer
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: epona, deployment: a}
            exp_annotations: {summary: "the shards have different subscriptions or properties: see epona shards status"}
  - name: a connection may be down for the time of a restart
    interval: 1m
    input_series:
      - {series: 'epona_shard_supervisor_connected{job="epona", deployment="a", shard="0"}', values: '0x9'}
      - {series: 'epona_shard_supervisor_connected{job="epona", deployment="b", shard="0"}', values: '0x2 1x6'}
    alert_rule_test:
      - alertname: EponaShardNotConnected
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: epona, deployment: a, shard: "0"}
            exp_annotations: {summary: "shard 0 has no working connection to all other shards: see epona shards status"}
