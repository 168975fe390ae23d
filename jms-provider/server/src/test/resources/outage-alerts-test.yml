# For `promtool test rules`.
rule_files:
  - ../../../../../docs/operations/monitoring/epona-alerts.yml
tests:
  - name: a journal is stalled only if it has pending records and makes no progress
    interval: 1m
    input_series:
      - {series: 'epona_journal_pending_bytes{instance="busy"}', values: '64x5'}
      - {series: 'epona_journal_durable_position_bytes{instance="busy"}', values: '0+64x5'}
      - {series: 'epona_journal_pending_bytes{instance="idle"}', values: '0 0 64 0 0'}
      - {series: 'epona_journal_durable_position_bytes{instance="idle"}', values: '0 0 0 64 64'}
      - {series: 'epona_journal_pending_bytes{instance="hung"}', values: '64x5'}
      - {series: 'epona_journal_durable_position_bytes{instance="hung"}', values: '0x5'}
    promql_expr_test:
      - expr: group by (alertname, instance) (count_over_time(ALERTS{alertstate="firing"}[4m]))
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="EponaJournalStalled", instance="hung"}', value: 1}
  - name: a single broker in the same job does not hide a cluster that serves no clients
    interval: 1m
    input_series:
      - {series: 'epona_start_time_seconds{job="epona", instance="single"}', values: '0x5'}
      - {series: 'epona_cluster_node{job="epona", instance="n0"}', values: '0x5'}
      - {series: 'epona_cluster_has_quorum{job="epona", instance="n0"}', values: '1x5'}
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="EponaClusterNotServing"}', value: 1}
