# For `promtool test rules`.
rule_files:
  - ../../../../../docs/operations/monitoring/epona-alerts.yml
tests:
  - name: only the user who leaks or floods fires an alert
    interval: 1m
    input_series:
      - {series: 'up{instance="n0"}', values: '1x30'}
      - {series: 'epona_quota_rejections_total{instance="n0", user="exported again", quota="consumers"}', values: '3x5 stale _x14 3x9'}
      - {series: 'epona_quota_used{instance="n0", user="leak", quota="consumers"}', values: '10x30'}
      - {series: 'epona_quota_limit{instance="n0", user="leak", quota="consumers"}', values: '10x30'}
      - {series: 'epona_quota_rejections_total{instance="n0", user="leak", quota="consumers"}', values: '0+1x30'}
      - {series: 'epona_quota_used{instance="n0", user="calm", quota="consumers"}', values: '8x30'}
      - {series: 'epona_quota_limit{instance="n0", user="calm", quota="consumers"}', values: '10x30'}
      - {series: 'epona_quota_rejections_total{instance="n0", user="calm", quota="consumers"}', values: '3x30'}
      - {series: 'epona_quota_throttled_seconds_total{instance="n0", user="calm", quota="sendBytesPerSecond"}', values: '0+5x30'}
      - {series: 'epona_quota_used{instance="n0", user="flood", quota="sendBytesPerSecond"}', values: '1000x30'}
      - {series: 'epona_quota_limit{instance="n0", user="flood", quota="sendBytesPerSecond"}', values: '1000x30'}
      - {series: 'epona_quota_throttled_seconds_total{instance="n0", user="flood", quota="sendBytesPerSecond"}', values: '0+55x30'}
    alert_rule_test:
      - alertname: EponaQuotaNearlyUsed
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, instance: n0, user: leak, quota: consumers}
            exp_annotations: {summary: "user leak is near the quota consumers on n0"}
      - alertname: EponaQuotaExceeded
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, instance: n0, user: leak, quota: consumers}
            exp_annotations: {summary: "n0 rejects requests of user leak for the quota consumers"}
      - alertname: EponaUserThrottled
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, instance: n0, user: flood, quota: sendBytesPerSecond}
            exp_annotations: {summary: "n0 throttles the producers of user flood"}
