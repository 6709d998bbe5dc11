# Checks that each alert fires on its cause and not on healthy series: promtool test rules monitoring/alerts-test.yaml
rule_files:
  - alerts.yaml
evaluation_interval: 5m
tests:
  - name: CanvassNoLeader fires
    interval: 1m
    input_series:
      - series: "kv_raft_leader_known{job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x120
      - series: "kv_raft_leader_known{job=\"canvass\", instance=\"b:8080\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassNoLeader", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassNoLeader does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_leader_known{job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x120
      - series: "kv_raft_leader_known{job=\"canvass\", instance=\"b:8080\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassNoLeader", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassTwoLeaders fires
    interval: 1m
    input_series:
      - series: "kv_raft_role{job=\"canvass\", instance=\"a:8080\", role=\"leader\"}"
        values: 1+0x120
      - series: "kv_raft_role{job=\"canvass\", instance=\"b:8080\", role=\"leader\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassTwoLeaders", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassTwoLeaders does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_role{job=\"canvass\", instance=\"a:8080\", role=\"leader\"}"
        values: 1+0x120
      - series: "kv_raft_role{job=\"canvass\", instance=\"b:8080\", role=\"leader\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassTwoLeaders", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassFrequentElections fires
    interval: 1m
    input_series:
      - series: "kv_raft_leader_changes_total{job=\"canvass\", instance=\"a:8080\", cause=\"leader_silent\"}"
        values: 0+1x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassFrequentElections", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassFrequentElections does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_leader_changes_total{job=\"canvass\", instance=\"a:8080\", cause=\"started\"}"
        values: 0+1x120
      - series: "kv_raft_leader_changes_total{job=\"canvass\", instance=\"a:8080\", cause=\"leader_silent\"}"
        values: 2+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassFrequentElections", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassQuorumAtRisk fires
    interval: 1m
    input_series:
      - series: "kv_raft_voters_reachable{job=\"canvass\", instance=\"a:8080\"}"
        values: 2+0x120
      - series: "kv_raft_voters_needed{job=\"canvass\", instance=\"a:8080\"}"
        values: 2+0x120
      - series: "kv_raft_voters{job=\"canvass\", instance=\"a:8080\"}"
        values: 3+0x120
      - series: "kv_raft_role{job=\"canvass\", instance=\"a:8080\", role=\"leader\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassQuorumAtRisk", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassQuorumAtRisk fires for a reachable voter that is not healthy
    interval: 1m
    input_series:
      - series: "kv_raft_failure_tolerance{job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x120
      - series: "kv_raft_voters{job=\"canvass\", instance=\"a:8080\"}"
        values: 3+0x120
      - series: "kv_raft_role{job=\"canvass\", instance=\"a:8080\", role=\"leader\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassQuorumAtRisk", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassQuorumAtRisk does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_voters_reachable{job=\"canvass\", instance=\"a:8080\"}"
        values: 2+0x120
      - series: "kv_raft_voters_needed{job=\"canvass\", instance=\"a:8080\"}"
        values: 2+0x120
      - series: "kv_raft_voters{job=\"canvass\", instance=\"a:8080\"}"
        values: 3+0x120
      - series: "kv_raft_role{job=\"canvass\", instance=\"a:8080\", role=\"leader\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassQuorumAtRisk", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassMemberDown fires
    interval: 1m
    input_series:
      - series: "kv_peer_connected{job=\"canvass\", instance=\"a:8080\", peer=\"kv-3\"}"
        values: 0+0x120
      - series: "kv_peer_connected{job=\"canvass\", instance=\"b:8080\", peer=\"kv-3\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassMemberDown", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassMemberDown does not fire
    interval: 1m
    input_series:
      - series: "kv_peer_connected{job=\"canvass\", instance=\"a:8080\", peer=\"kv-3\"}"
        values: 0+0x120
      - series: "kv_peer_connected{job=\"canvass\", instance=\"b:8080\", peer=\"kv-3\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassMemberDown", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassNoMetrics fires
    interval: 1m
    input_series:
      - series: "up{job=\"canvass\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassNoMetrics", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassNoMetrics does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_leader_known{job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassNoMetrics", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassNoMetrics, one of two clusters is lost
    interval: 1m
    input_series:
      - series: "kv_raft_leader_known{job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
      - series: "kv_raft_leader_known{job=\"orders\", instance=\"b:8080\"}"
        values: 1+0x20 stale
      - series: "kv_raft_leader_known{job=\"orders\", instance=\"c:8080\"}"
        values: 1+0x20
    alert_rule_test:
      - alertname: CanvassNoMetrics
        eval_time: 20m
        exp_alerts: []
      - alertname: CanvassNoMetrics
        eval_time: 35m
        exp_alerts: &lost
          - exp_labels: {job: orders, severity: critical}
            exp_annotations:
              summary: "No node of orders is scraped"
              description: "All its nodes are down, or Prometheus cannot reach them."
              runbook: docs/runbooks/alerts.md#canvassnometrics
      - alertname: CanvassNoMetrics
        eval_time: 100m
        exp_alerts: *lost
  - name: CanvassNoMetrics, a cluster is lost while another namespace has the same job
    interval: 1m
    input_series:
      - series: "kv_raft_leader_known{namespace=\"shop\", job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
      - series: "kv_raft_leader_known{namespace=\"bank\", job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x20
    promql_expr_test:
      - expr: count by (namespace) (ALERTS{alertname="CanvassNoMetrics", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{namespace=\"bank\"}"
            value: 1
  - name: CanvassNoMetrics, one node of a cluster is lost
    interval: 1m
    input_series:
      - series: "kv_raft_leader_known{job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
      - series: "kv_raft_leader_known{job=\"canvass\", instance=\"b:8080\"}"
        values: 1+0x20
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassNoMetrics", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassNodeNotReady fires
    interval: 1m
    input_series:
      - series: "kv_node_ready{job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassNodeNotReady", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassNodeNotReady does not fire
    interval: 1m
    input_series:
      - series: "kv_node_ready{job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassNodeNotReady", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassNodeStalled fires
    interval: 1m
    input_series:
      - series: "kv_node_outage{job=\"canvass\", instance=\"a:8080\", reason=\"stalled\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassNodeStalled", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassNodeStalled does not fire
    interval: 1m
    input_series:
      - series: "kv_node_outage{job=\"canvass\", instance=\"a:8080\", reason=\"stalled\"}"
        values: 0+0x120
      - series: "kv_node_outage{job=\"canvass\", instance=\"a:8080\", reason=\"catching_up\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassNodeStalled", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassHalted fires
    interval: 1m
    input_series:
      - series: "kv_raft_halted{job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassHalted", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassHalted does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_halted{job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassHalted", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassCorrupt fires
    interval: 1m
    input_series:
      - series: "kv_raft_damaged{job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassCorrupt", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassCorrupt does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_damaged{job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x120
      - series: "kv_alarms{job=\"canvass\", instance=\"a:8080\", kind=\"corrupt\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassCorrupt", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassStatesDiffer fires
    interval: 1m
    input_series:
      - series: "kv_alarms{job=\"canvass\", instance=\"a:8080\", kind=\"states_differ\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassStatesDiffer", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassStatesDiffer does not fire
    interval: 1m
    input_series:
      - series: "kv_alarms{job=\"canvass\", instance=\"a:8080\", kind=\"states_differ\"}"
        values: 0+0x120
      - series: "kv_alarms{job=\"canvass\", instance=\"a:8080\", kind=\"other\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassStatesDiffer", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassLoopStuck fires
    interval: 1m
    input_series:
      - series: "kv_raft_loop_age_seconds{job=\"canvass\", instance=\"a:8080\"}"
        values: 6+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassLoopStuck", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassLoopStuck does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_loop_age_seconds{job=\"canvass\", instance=\"a:8080\"}"
        values: 0.1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassLoopStuck", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassApplyLag fires
    interval: 1m
    input_series:
      - series: "kv_raft_apply_lag{job=\"canvass\", instance=\"a:8080\"}"
        values: 20000+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassApplyLag", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassApplyLag does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_apply_lag{job=\"canvass\", instance=\"a:8080\"}"
        values: 100+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassApplyLag", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassReplicationLag fires
    interval: 1m
    input_series:
      - series: "kv_peer_lag{job=\"canvass\", instance=\"a:8080\", peer=\"kv-3\"}"
        values: 60000+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassReplicationLag", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassReplicationLag does not fire
    interval: 1m
    input_series:
      - series: "kv_peer_lag{job=\"canvass\", instance=\"a:8080\", peer=\"kv-3\"}"
        values: NaN+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassReplicationLag", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassSnapshotFailing fires
    interval: 1m
    input_series:
      - series: "kv_raft_snapshots_total{job=\"canvass\", instance=\"a:8080\", direction=\"sent\", outcome=\"failed\"}"
        values: 0+1x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassSnapshotFailing", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassSnapshotFailing does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_snapshots_total{job=\"canvass\", instance=\"a:8080\", direction=\"sent\", outcome=\"installed\"}"
        values: 0+1x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassSnapshotFailing", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassDiskTooSmall fires
    interval: 1m
    input_series:
      - series: "kv_storage_needed_bytes{job=\"canvass\", instance=\"a:8080\"}"
        values: 5000+0x120
      - series: "kv_storage_total_bytes{job=\"canvass\", instance=\"a:8080\"}"
        values: 4999+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassDiskTooSmall", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassDiskTooSmall does not fire
    interval: 1m
    input_series:
      - series: "kv_storage_needed_bytes{job=\"canvass\", instance=\"a:8080\"}"
        values: 5000+0x120
      - series: "kv_storage_total_bytes{job=\"canvass\", instance=\"a:8080\"}"
        values: 5000+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassDiskTooSmall", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassHistoryShortened fires
    interval: 1m
    input_series:
      - series: "kv_store_history_shortened_total{job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x80 7+0x40
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassHistoryShortened", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassHistoryShortened does not fire
    interval: 1m
    input_series:
      - series: "kv_store_history_shortened_total{job=\"canvass\", instance=\"a:8080\"}"
        values: 7+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassHistoryShortened", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassDiskLow fires
    interval: 1m
    input_series:
      - series: "kv_storage_free_bytes{job=\"canvass\", instance=\"a:8080\"}"
        values: 600+0x120
      - series: "kv_storage_reserve_bytes{job=\"canvass\", instance=\"a:8080\"}"
        values: 500+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassDiskLow", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassDiskLow does not fire
    interval: 1m
    input_series:
      - series: "kv_storage_free_bytes{job=\"canvass\", instance=\"a:8080\"}"
        values: 1001+0x120
      - series: "kv_storage_reserve_bytes{job=\"canvass\", instance=\"a:8080\"}"
        values: 500+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassDiskLow", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassDiskRefusesWrites fires
    interval: 1m
    input_series:
      - series: "kv_storage_low{job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassDiskRefusesWrites", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassDiskRefusesWrites does not fire
    interval: 1m
    input_series:
      - series: "kv_storage_low{job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x120
      - series: "kv_alarms{job=\"canvass\", instance=\"a:8080\", kind=\"disk_low\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassDiskRefusesWrites", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassFsyncSlow fires
    interval: 1m
    input_series:
      - series: "kv_raft_append_fsync_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"0.05\"}"
        values: 0+0x120
      - series: "kv_raft_append_fsync_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"10\"}"
        values: 0+60x120
      - series: "kv_raft_append_fsync_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"+Inf\"}"
        values: 0+60x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassFsyncSlow", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassFsyncSlow does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_append_fsync_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"0.05\"}"
        values: 0+60x120
      - series: "kv_raft_append_fsync_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"10\"}"
        values: 0+60x120
      - series: "kv_raft_append_fsync_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"+Inf\"}"
        values: 0+60x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassFsyncSlow", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassWriteStalled fires
    interval: 1m
    input_series:
      - series: "kv_raft_write_stalled_seconds{job=\"canvass\", instance=\"a:8080\"}"
        values: 6+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassWriteStalled", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassWriteStalled does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_write_stalled_seconds{job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassWriteStalled", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassRequestsFail fires
    interval: 1m
    input_series:
      - series: "http_server_requests_seconds_count{job=\"canvass\", instance=\"a:8080\", outcome=\"SERVER_ERROR\", uri=\"/v1/kv/{key}\"}"
        values: 0+60x120
      - series: "http_server_requests_seconds_count{job=\"canvass\", instance=\"a:8080\", outcome=\"SUCCESS\", uri=\"/v1/kv/{key}\"}"
        values: 0+60x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassRequestsFail", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassRequestsFail does not fire
    interval: 1m
    input_series:
      - series: "http_server_requests_seconds_count{job=\"canvass\", instance=\"a:8080\", outcome=\"SERVER_ERROR\", uri=\"/readyz\"}"
        values: 0+60x120
      - series: "http_server_requests_seconds_count{job=\"canvass\", instance=\"a:8080\", outcome=\"SERVER_ERROR\", uri=\"/manage/health/**\"}"
        values: 0+60x120
      - series: "http_server_requests_seconds_count{job=\"canvass\", instance=\"a:8080\", outcome=\"SERVER_ERROR\", uri=\"/health\"}"
        values: 0+60x120
      - series: "http_server_requests_seconds_count{job=\"canvass\", instance=\"a:8080\", outcome=\"SUCCESS\", uri=\"/v1/kv/{key}\"}"
        values: 0+60x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassRequestsFail", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassOverloaded fires
    interval: 1m
    input_series:
      - series: "kv_raft_proposals_total{job=\"canvass\", instance=\"a:8080\", outcome=\"overloaded\"}"
        values: 0+600x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassOverloaded", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassOverloaded does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_proposals_total{job=\"canvass\", instance=\"a:8080\", outcome=\"applied\"}"
        values: 0+600x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassOverloaded", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassHandshakesSlow fires
    interval: 1m
    input_series:
      - series: "kv_http_handshakes_total{job=\"canvass\", instance=\"a:8080\", outcome=\"answered\"}"
        values: 0+1x97 400+1x22
      - series: "kv_http_handshake_wait_seconds_total{job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x97 600+0x22
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassHandshakesSlow", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassHandshakesSlow does not fire
    interval: 1m
    input_series:
      - series: "kv_http_handshakes_total{job=\"canvass\", instance=\"a:8080\", outcome=\"answered\"}"
        values: 0+6000x120
      - series: "kv_http_handshake_wait_seconds_total{job=\"canvass\", instance=\"a:8080\"}"
        values: 0+60x120
      - series: "kv_http_handshakes_total{job=\"canvass\", instance=\"b:8080\", outcome=\"answered\"}"
        values: 0+1x120
      - series: "kv_http_handshake_wait_seconds_total{job=\"canvass\", instance=\"b:8080\"}"
        values: 0+3x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassHandshakesSlow", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassCommitSlow fires
    interval: 1m
    input_series:
      - series: "kv_raft_commit_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"0.05\"}"
        values: 0+0x120
      - series: "kv_raft_commit_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"10\"}"
        values: 0+60x120
      - series: "kv_raft_commit_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"+Inf\"}"
        values: 0+60x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassCommitSlow", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassCommitSlow does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_commit_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"0.05\"}"
        values: 0+60x120
      - series: "kv_raft_commit_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"10\"}"
        values: 0+60x120
      - series: "kv_raft_commit_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"+Inf\"}"
        values: 0+60x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassCommitSlow", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassWatchLagging fires
    interval: 1m
    input_series:
      - series: "kv_watch_ends_total{job=\"canvass\", instance=\"a:8080\", reason=\"lagging\"}"
        values: 0+5x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassWatchLagging", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassWatchLagging does not fire
    interval: 1m
    input_series:
      - series: "kv_watch_ends_total{job=\"canvass\", instance=\"a:8080\", reason=\"goodbye\"}"
        values: 0+5x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassWatchLagging", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassLeasesLate fires
    interval: 1m
    input_series:
      - series: "kv_lease_lateness_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"0.05\"}"
        values: 0+0x120
      - series: "kv_lease_lateness_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"10\"}"
        values: 0+60x120
      - series: "kv_lease_lateness_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"+Inf\"}"
        values: 0+60x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassLeasesLate", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassLeasesLate does not fire
    interval: 1m
    input_series:
      - series: "kv_lease_lateness_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"0.05\"}"
        values: 0+60x120
      - series: "kv_lease_lateness_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"10\"}"
        values: 0+60x120
      - series: "kv_lease_lateness_seconds_bucket{job=\"canvass\", instance=\"a:8080\", le=\"+Inf\"}"
        values: 0+60x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassLeasesLate", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassLeasesNearLimit fires
    interval: 1m
    input_series:
      - series: "kv_lease_count{job=\"canvass\", instance=\"a:8080\"}"
        values: 410000+0x120
      - series: "kv_capacity{job=\"canvass\", instance=\"a:8080\", budget=\"leases\"}"
        values: 500000+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassLeasesNearLimit", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassLeasesNearLimit does not fire
    interval: 1m
    input_series:
      - series: "kv_lease_count{job=\"canvass\", instance=\"a:8080\"}"
        values: 390000+0x120
      - series: "kv_capacity{job=\"canvass\", instance=\"a:8080\", budget=\"leases\"}"
        values: 500000+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassLeasesNearLimit", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassBudgetNearLimit fires
    interval: 1m
    input_series:
      - series: "kv_capacity_held_ratio{job=\"canvass\", instance=\"a:8080\", budget=\"watches\"}"
        values: 0.82+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassBudgetNearLimit", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassBudgetNearLimit does not fire
    interval: 1m
    input_series:
      - series: "kv_capacity_held_ratio{job=\"canvass\", instance=\"a:8080\", budget=\"watches\"}"
        values: 0.78+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassBudgetNearLimit", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassStrangeMessages fires
    interval: 1m
    input_series:
      - series: "kv_raft_refused_messages_total{job=\"canvass\", instance=\"a:8080\"}"
        values: 0+1x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassStrangeMessages", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassStrangeMessages does not fire
    interval: 1m
    input_series:
      - series: "kv_raft_refused_messages_total{job=\"canvass\", instance=\"a:8080\"}"
        values: 3+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassStrangeMessages", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassBackupFailing fires
    interval: 1m
    input_series:
      - series: "kv_alarms{kind=\"backup_failed\", job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassBackupFailing", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassBackupFailing does not fire
    interval: 1m
    input_series:
      - series: "kv_alarms{kind=\"backup_failed\", job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassBackupFailing", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassBackupOverdue fires
    interval: 1m
    input_series:
      - series: "kv_backup_overdue_seconds{job=\"canvass\", instance=\"a:8080\"}"
        values: 7300+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassBackupOverdue", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassBackupOverdue does not fire
    interval: 1m
    input_series:
      - series: "kv_backup_overdue_seconds{job=\"canvass\", instance=\"a:8080\"}"
        values: 3600+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassBackupOverdue", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassStartedEmpty fires
    interval: 1m
    input_series:
      - series: "kv_alarms{kind=\"started_empty\", job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassStartedEmpty", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassStartedEmpty does not fire
    interval: 1m
    input_series:
      - series: "kv_alarms{kind=\"started_empty\", job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassStartedEmpty", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassLinkBroken fires
    interval: 1m
    input_series:
      - series: "kv_alarms{kind=\"link_broken\", job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassLinkBroken", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassLinkBroken does not fire
    interval: 1m
    input_series:
      - series: "kv_alarms{kind=\"link_broken\", job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassLinkBroken", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassLeaderSlow fires
    interval: 1m
    input_series:
      - series: "kv_alarms{kind=\"leader_slow\", job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassLeaderSlow", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassLeaderSlow does not fire
    interval: 1m
    input_series:
      - series: "kv_alarms{kind=\"leader_slow\", job=\"canvass\", instance=\"a:8080\"}"
        values: 0+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassLeaderSlow", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassPeersRefused fires
    interval: 1m
    input_series:
      - series: "kv_peer_refusals_total{job=\"canvass\", instance=\"a:8080\", reason=\"inconsistent_cluster_id\"}"
        values: 0+10x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassPeersRefused", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassPeersRefused does not fire
    interval: 1m
    input_series:
      - series: "kv_peer_refusals_total{job=\"canvass\", instance=\"a:8080\", reason=\"no_call\"}"
        values: 0+10x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassPeersRefused", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassCertificateExpires fires
    interval: 1m
    input_series:
      - series: "kv_tls_certificate_expiry_days{job=\"canvass\", instance=\"a:8080\", bundle=\"peer\"}"
        values: 13+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassCertificateExpires", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassCertificateExpires does not fire
    interval: 1m
    input_series:
      - series: "kv_tls_certificate_expiry_days{job=\"canvass\", instance=\"a:8080\", bundle=\"peer\"}"
        values: 15+0x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassCertificateExpires", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
  - name: CanvassIssuerKeysStale fires
    interval: 1m
    input_series:
      - series: "kv_auth_issuer_keys_age_seconds{job=\"canvass\", instance=\"a:8080\", issuer=\"company\"}"
        values: 0+60x120
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassIssuerKeysStale", alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - labels: "{}"
            value: 1
  - name: CanvassIssuerKeysStale does not fire
    interval: 1m
    input_series:
      - series: "kv_auth_issuer_keys_age_seconds{job=\"canvass\", instance=\"a:8080\", issuer=\"company\"}"
        values: 30+0x88 60+60x11 30+0x20
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassIssuerKeysStale", alertstate="firing"})
        eval_time: 100m
        exp_samples: []
