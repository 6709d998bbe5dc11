# Tests that span a day, with a longer evaluation interval: promtool test rules monitoring/alerts-long-test.yaml
rule_files:
  - alerts.yaml
evaluation_interval: 5m
tests:
  - name: CanvassNoMetrics, the only cluster is lost for longer than a day
    interval: 5m
    input_series:
      - series: "kv_raft_leader_known{job=\"canvass\", instance=\"a:8080\"}"
        values: 1+0x1
    promql_expr_test:
      - expr: count(ALERTS{alertname="CanvassNoMetrics", alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - labels: "{}"
            value: 1
      - expr: count(ALERTS{alertname="CanvassNoMetrics", alertstate="firing"})
        eval_time: 1500m
        exp_samples:
          - labels: "{}"
            value: 1
