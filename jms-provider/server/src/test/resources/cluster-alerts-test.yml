# For `promtool test rules`.
rule_files:
  - ../../../../../docs/operations/monitoring/epona-alerts.yml
tests:
  - name: a healthy follower, a failover and a short restart fire nothing
    interval: 1m
    input_series:
      - {series: 'up{job="epona", instance="n0"}', values: '1x20'}
      - {series: 'epona_cluster_has_quorum{job="epona", instance="n0"}', values: '1x20'}
      - {series: 'epona_cluster_role{job="epona", instance="n0", role="leader"}', values: '1x4 0x15'}
      - {series: 'epona_cluster_node{job="epona", instance="n0"}', values: '0x20'}
      - {series: 'epona_cluster_node{job="epona", instance="n1"}', values: '1x20'}
      - {series: 'epona_start_time_seconds{job="epona", instance="n0"}', values: '0x4 stale'}
      - {series: 'epona_start_time_seconds{job="epona", instance="n1"}', values: '_x6 360x14'}
      - {series: 'epona_disk_full{job="epona", instance="n0"}', values: '0x4 stale'}
      - {series: 'epona_disk_free_bytes{job="epona", instance="n0"}', values: '1000000x4 stale'}
      - {series: 'epona_cluster_diverged{job="epona", instance="n0"}', values: '0x20'}
      - {series: 'epona_cluster_elections_total{job="epona", instance="n0"}', values: '1x4 2x15'}
      - {series: 'epona_cluster_dropped_datagrams_total{job="epona", instance="n0"}', values: '0x4 3x15'}
      - {series: 'epona_cluster_role{job="epona", instance="n1", role="leader"}', values: '0x4 1x15'}
      - {series: 'epona_cluster_member_healthy{job="epona", instance="n1", member="0"}', values: '1x5 0 1x13'}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples: []
  - name: a follower that is cut off is lost redundancy, whatever it sees itself
    interval: 1m
    input_series:
      - {series: 'up{job="epona", instance="n0"}', values: '1x120'}
      - {series: 'epona_cluster_has_quorum{job="epona", instance="n0"}', values: '1x5'}
      - {series: 'epona_cluster_node{job="epona", instance="n0"}', values: '0x5'}
      - {series: 'epona_start_time_seconds{job="epona", instance="n0"}', values: '0x5'}
      - {series: 'epona_cluster_role{job="epona", instance="n0", role="leader"}', values: '1x5'}
      - {series: 'epona_cluster_member_healthy{job="epona", instance="n0", member="0"}', values: '1x5'}
      - {series: 'epona_cluster_member_healthy{job="epona", instance="n0", member="2"}', values: '0x5'}
      - {series: 'epona_cluster_has_quorum{job="epona", instance="n2"}', values: '0x5'}
      - {series: 'epona_cluster_role{job="epona", instance="n2", role="leader"}', values: '0x5'}
      - {series: 'epona_cluster_member_healthy{job="epona", instance="n2", member="0"}', values: '0x5'}
      - {series: 'epona_cluster_member_healthy{job="epona", instance="n2", member="2"}', values: '1x5'}
    promql_expr_test:
      - expr: count by (alertname, severity, instance, member) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="EponaClusterRedundancyLost", severity="warning", member="2"}', value: 1}
  - name: lag is a warning if it lasts, and the member responds
    interval: 1m
    input_series:
      - {series: 'up{job="epona", instance="n0"}', values: '1x120'}
      - {series: 'epona_cluster_role{job="epona", instance="n0", role="leader"}', values: '1x5'}
      - {series: 'epona_cluster_member_lag_seconds{job="epona", instance="n0", member="1"}', values: '0.3x4 9'}
      - {series: 'epona_cluster_member_silence_seconds{job="epona", instance="n0", member="1"}', values: '0.5x5'}
      - {series: 'epona_cluster_member_lag_seconds{job="epona", instance="n0", member="2"}', values: '0+60x5'}
      - {series: 'epona_cluster_member_silence_seconds{job="epona", instance="n0", member="2"}', values: '0.5x5'}
      - {series: 'epona_cluster_member_lag_seconds{job="epona", instance="n0", member="3"}', values: '0+60x5'}
      - {series: 'epona_cluster_member_silence_seconds{job="epona", instance="n0", member="3"}', values: '0+60x5'}
    promql_expr_test:
      - expr: count by (alertname, severity, instance, member) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="EponaClusterReplicationLag", severity="warning", member="2"}', value: 1}
  - name: a clock offset in either direction is a warning if it lasts
    interval: 1m
    input_series:
      - {series: 'up{job="epona", instance="n0"}', values: '1x120'}
      - {series: 'epona_cluster_member_clock_offset_seconds{job="epona", instance="n0", member="1"}', values: '0.9x4 7200'}
      - {series: 'epona_cluster_member_silence_seconds{job="epona", instance="n0", member="1"}', values: '0.5x5'}
      - {series: 'epona_cluster_member_clock_offset_seconds{job="epona", instance="n0", member="2"}', values: '-1.5x5'}
      - {series: 'epona_cluster_member_silence_seconds{job="epona", instance="n0", member="2"}', values: '0.5x5'}
    promql_expr_test:
      - expr: count by (alertname, severity, instance, member) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="EponaClusterClockOffset", severity="warning", member="2"}', value: 1}
  - name: no quorum and divergence are critical
    interval: 1m
    input_series:
      - {series: 'epona_cluster_has_quorum{job="epona", instance="n0"}', values: '0x5'}
      - {series: 'epona_cluster_has_quorum{job="epona", instance="n1"}', values: '0x5'}
      - {series: 'epona_cluster_diverged{job="epona", instance="n1"}', values: '1x5'}
    promql_expr_test:
      - expr: count by (alertname, severity, instance, member) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="EponaClusterNoQuorum", severity="critical"}', value: 1}
          - {labels: '{alertname="EponaClusterDiverged", severity="critical", instance="n1"}', value: 1}
  - name: elections and dropped datagrams that go on are warnings
    interval: 1m
    input_series:
      - {series: 'up{job="epona", instance="n0"}', values: '1x120'}
      - {series: 'epona_cluster_elections_total{job="epona", instance="n0"}', values: '0+1x20'}
      - {series: 'epona_cluster_elections_total{job="epona", instance="n1"}', values: '0+1x20'}
      - {series: 'epona_cluster_dropped_datagrams_total{job="epona", instance="n1"}', values: '0+1x20'}
    promql_expr_test:
      - expr: count by (alertname, severity, instance, member) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="EponaClusterFrequentElections", severity="warning"}', value: 1}
          - {labels: '{alertname="EponaClusterDroppedDatagrams", severity="warning", instance="n1"}', value: 1}
