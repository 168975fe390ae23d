rule_files:
  - ../../../../../docs/operations/monitoring/epona-alerts.yml
tests:
  - name: a peak and a switchover raise no alert
    interval: 1m
    input_series:
      - {series: 'up{job="epona", instance="a"}', values: '1x120'}
      - series: 'epona_site_role{instance="a", role="primary"}'
        values: '1x10'
      - series: 'epona_site_lag_seconds{instance="a"}'
        values: '0 45 45 0x7'
      - series: 'epona_site_problem{instance="a", problem="no_primary"}'
        values: '0 0 1 0x7'
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
  - name: only the primary alerts on lag, also if the link keeps breaking
    interval: 1m
    input_series:
      - {series: 'up{job="epona", instance="a"}', values: '1x120'}
      - series: 'epona_site_role{instance="a", role="primary"}'
        values: '1x10'
      - series: 'epona_site_lag_seconds{instance="a"}'
        values: '31x10'
      - series: 'epona_site_problem{instance="a", problem="unreachable"}'
        values: '0 1 0 1 0 1 0'
      - series: 'epona_site_role{instance="b", role="primary"}'
        values: '0x10'
      - series: 'epona_site_lag_seconds{instance="b"}'
        values: '31x10'
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="EponaSiteLag", instance="a"}', value: 1}
  - name: a lost site raises one alert
    interval: 1m
    input_series:
      - {series: 'up{job="epona", instance="a"}', values: '1x120'}
      - series: 'epona_site_role{instance="a", role="primary"}'
        values: '1x10'
      - series: 'epona_site_lag_seconds{instance="a"}'
        values: '0+60x10'
      - series: 'epona_site_silence_seconds{instance="a"}'
        values: '0+60x10'
      - series: 'epona_site_problem{instance="a", problem="unreachable"}'
        values: '0 1x9'
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="EponaSiteSilent", instance="a"}', value: 1}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="EponaSiteSilent", instance="a"}', value: 1}
  - name: each problem raises one alert
    interval: 1m
    input_series:
      - series: 'epona_site_problem{instance="a", problem="cut_off"}'
        values: '1x10'
      - series: 'epona_site_problem{instance="b", problem="log_not_kept"}'
        values: '1x10'
      - series: 'epona_site_problem{instance="c", problem="fenced"}'
        values: '1x10'
      - series: 'epona_site_problem{instance="d", problem="disk_full"}'
        values: '1x10'
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="EponaSiteCutOff", instance="a"}', value: 1}
          - {labels: '{alertname="EponaSiteCutOff", instance="b"}', value: 1}
          - {labels: '{alertname="EponaSiteFenced", instance="c"}', value: 1}
          - {labels: '{alertname="EponaSiteProblem", instance="d"}', value: 1}
