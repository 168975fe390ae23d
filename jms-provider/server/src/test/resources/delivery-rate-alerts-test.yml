# For `promtool test rules`.
rule_files:
  - ../../../../../docs/operations/monitoring/epona-alerts.yml
evaluation_interval: 1m
tests:
  - name: a throttled backlog alerts if it keeps growing, and not while a peak is worked off
    interval: 1m
    input_series:
      - {series: 'epona_destination_throttled{destination="queue://growing"}', values: '1x90'}
      - {series: 'epona_destination_messages{destination="queue://growing"}', values: '0+100x90'}
      - {series: 'epona_destination_throttled{destination="queue://peak"}', values: '1x90'}
      - {series: 'epona_destination_messages{destination="queue://peak"}', values: '0+1000x20 20000-100x69'}
      - {series: 'epona_destination_throttled{destination="queue://unlimited"}', values: '0x90'}
      - {series: 'epona_destination_messages{destination="queue://unlimited"}', values: '0+100x90'}
    alert_rule_test:
      - alertname: EponaDeliveryRateTooLow
        eval_time: 50m
        exp_alerts: []
      - alertname: EponaDeliveryRateTooLow
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, destination: "queue://growing"}
            exp_annotations: {summary: "queue://growing receives more messages than its deliveryRate lets out"}
  - name: a queue that waits for a very low rate is not stalled
    interval: 1m
    input_series:
      - {series: 'epona_destination_throttled{destination="queue://hourly"}', values: '1x20'}
      - {series: 'epona_destination_oldest_message_age_seconds{destination="queue://hourly"}', values: '600x20'}
      - {series: 'epona_destination_consumers{destination="queue://hourly"}', values: '1x20'}
      - {series: 'epona_destination_acknowledged_messages_total{destination="queue://hourly"}', values: '7x20'}
      - {series: 'epona_destination_throttled{destination="queue://stuck"}', values: '0x20'}
      - {series: 'epona_destination_oldest_message_age_seconds{destination="queue://stuck"}', values: '600x20'}
      - {series: 'epona_destination_consumers{destination="queue://stuck"}', values: '1x20'}
      - {series: 'epona_destination_acknowledged_messages_total{destination="queue://stuck"}', values: '7x20'}
    alert_rule_test:
      - alertname: EponaQueueStandsStill
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, destination: "queue://stuck"}
            exp_annotations: {summary: "queue://stuck is stalled: it has consumers, but no message is being acknowledged"}
