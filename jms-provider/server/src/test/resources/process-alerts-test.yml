# For `promtool test rules`. Its clock starts at Unix time 0.
rule_files:
  - ../../../../../docs/operations/monitoring/epona-alerts.yml
tests:
  - name: a healthy process, a rolling upgrade and another application's JVM fire nothing
    interval: 1m
    input_series:
      - {series: 'up{job="epona", instance="n0"}', values: '1x120'}
      - {series: 'epona_build_info{job="epona", instance="n0", version="0.1.0"}', values: '1x10 stale'}
      - {series: 'epona_build_info{job="epona", instance="n0", version="0.2.0"}', values: '_x11 1x109'}
      - {series: 'epona_build_info{job="epona", instance="n1", version="0.1.0"}', values: '1x20 stale'}
      - {series: 'epona_build_info{job="epona", instance="n1", version="0.2.0"}', values: '_x21 1x99'}
      - {series: 'epona_cluster_node{job="epona", instance="n0"}', values: '0x120'}
      - {series: 'epona_cluster_node{job="epona", instance="n1"}', values: '1x120'}
      - {series: 'epona_certificate_expiry_time_seconds{job="epona", instance="n0", setting="tls.certificate"}', values: '1300000x120'}
      - {series: 'process_start_time_seconds{job="epona", instance="n0"}', values: '0x10 660x109'}
      - {series: 'process_open_fds{job="epona", instance="n0"}', values: '900x120'}
      - {series: 'process_max_fds{job="epona", instance="n0"}', values: '1000x120'}
      - {series: 'jvm_gc_collection_seconds_sum{job="epona", instance="n0", gc="Copy"}', values: '0+3x120'}
      - {series: 'jvm_gc_collection_seconds_sum{job="epona", instance="n0", gc="ZGC Major Cycles"}', values: '0+50x120'}
      - {series: 'process_open_fds{job="shop", instance="s"}', values: '999x120'}
      - {series: 'process_max_fds{job="shop", instance="s"}', values: '1000x120'}
      - {series: 'process_start_time_seconds{job="shop", instance="s"}', values: '0+60x120'}
      - {series: 'jvm_gc_collection_seconds_sum{job="shop", instance="s", gc="Copy"}', values: '0+50x120'}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[2h])
        eval_time: 2h
        exp_samples: []
  - name: a target that is down or has vanished fires, and one that was only replaced does not
    interval: 1m
    input_series:
      - {series: 'up{job="epona", instance="down"}', values: '1x10 0x110'}
      - {series: 'up{job="epona", instance="gone"}', values: '1x10 stale'}
      - {series: 'up{job="epona", instance="replaced"}', values: '1x10 stale _x3 1x110'}
      - {series: 'up{job="shop", instance="s"}', values: '1x10 stale'}
    promql_expr_test:
      - expr: group by (alertname, instance) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="EponaDown", instance="down"}', value: 1}
          - {labels: '{alertname="EponaTargetVanished", instance="gone"}', value: 1}
  - name: a target that gains a label has not vanished, but one whose name is also used in another namespace has
    interval: 1m
    input_series:
      - {series: 'up{job="epona", namespace="a", instance="n0"}', values: '1x10 stale'}
      - {series: 'up{job="epona", namespace="a", instance="n0", deployment="a/shop"}', values: '_x11 1x109'}
      - {series: 'up{job="epona", namespace="b", instance="n0"}', values: '1x10 stale'}
    promql_expr_test:
      - expr: group by (alertname, namespace) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="EponaTargetVanished", namespace="b"}', value: 1}
  - name: the last target to vanish fires for a day
    interval: 1m
    input_series:
      - {series: 'up{job="epona", instance="n0"}', values: '1x10 stale'}
    alert_rule_test:
      - alertname: EponaTargetVanished
        eval_time: 23h
        exp_alerts:
          - exp_labels: {severity: critical, job: epona, instance: n0}
            exp_annotations: {summary: "n0 is no longer among the targets of Prometheus"}
  - name: a certificate warns 14 days before its expiry, and is critical on the last day and afterwards
    interval: 1m
    input_series:
      - {series: 'epona_certificate_expiry_time_seconds{instance="n0", setting="tls.certificate"}', values: '864060x2'}
      - {series: 'epona_certificate_expiry_time_seconds{instance="n1", setting="cluster.tls.certificate"}', values: '30x2'}
    alert_rule_test:
      - alertname: EponaCertificateExpiresSoon
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, instance: n0, setting: tls.certificate}
            exp_annotations: {summary: "tls.certificate of n0 expires in 10d 0h 0m 0s: renew it"}
      - alertname: EponaCertificateExpires
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, instance: n1, setting: cluster.tls.certificate}
            exp_annotations: {summary: "cluster.tls.certificate of n1 expires within a day, or has expired: renew it"}
  - name: a failed reload warns unless it is corrected within five minutes
    interval: 1m
    input_series:
      - {series: 'epona_reload_failed{instance="n0"}', values: '0 1x9'}
      - {series: 'epona_reload_failed{instance="n1"}', values: '0x7 1x2'}
      - {series: 'epona_reload_failed{instance="n2"}', values: '1x7 0x2'}
    alert_rule_test:
      - alertname: EponaReloadFailed
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: n0}
            exp_annotations: {summary: "n0 cannot reload a changed file, and may not restart: see epona status"}
  - name: few free files, long collections and a restart loop warn
    interval: 1m
    input_series:
      - {series: 'epona_build_info{job="epona", instance="n0", version="0.1.0"}', values: '1x20'}
      - {series: 'process_open_fds{job="epona", instance="n0"}', values: '901x20'}
      - {series: 'process_max_fds{job="epona", instance="n0"}', values: '1000x20'}
      - {series: 'jvm_gc_collection_seconds_sum{job="epona", instance="n0", gc="Copy"}', values: '0+9x20'}
      - {series: 'jvm_gc_collection_seconds_sum{job="epona", instance="n0", gc="MarkSweepCompact"}', values: '0+9x20'}
      - {series: 'process_start_time_seconds{job="epona", instance="n0"}', values: '0x4 300x4 600x4 900x5'}
    alert_rule_test:
      - alertname: EponaOpenFiles
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: epona, instance: n0}
            exp_annotations: {summary: "n0 uses over 90 % of its open file limit"}
      - alertname: EponaGarbageCollection
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: epona, instance: n0}
            exp_annotations: {summary: "n0 spends 30% of its time in garbage collection: raise its heap"}
      - alertname: EponaRestarts
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: epona, instance: n0}
            exp_annotations: {summary: "n0 has restarted 3 times in 30 minutes"}
  - name: an unfinished upgrade of a cluster warns, and standalone brokers may differ
    interval: 1m
    input_series:
      - {series: 'epona_build_info{job="epona", instance="n0", version="0.1.0"}', values: '1x70'}
      - {series: 'epona_build_info{job="epona", instance="n1", version="0.2.0"}', values: '1x70'}
      - {series: 'epona_cluster_node{job="epona", instance="n0"}', values: '0x70'}
      - {series: 'epona_cluster_node{job="epona", instance="n1"}', values: '1x70'}
      - {series: 'epona_build_info{job="single", instance="a", version="0.1.0"}', values: '1x70'}
      - {series: 'epona_build_info{job="single", instance="b", version="0.2.0"}', values: '1x70'}
    alert_rule_test:
      - alertname: EponaClusterMixedVersions
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: warning, job: epona}
            exp_annotations: {summary: "the nodes have run different versions for an hour: finish the upgrade"}
