# Run with `promtool test rules alerts_test.yml`.
rule_files: [alerts.yml]
evaluation_interval: 30m
tests:
  - name: Each answer other than a pass raises an alert.
    input_series:
      - {series: 'atrest_audit_answer{audit="a",answer="pass"}', values: 1}
      - {series: 'atrest_audit_answer{audit="a",answer="fail"}', values: 0}
      - {series: 'atrest_audit_answer{audit="a",answer="error"}', values: 0}
      - {series: 'atrest_audit_gap{audit="a",gap="missing_nodes"}', values: 1}
      - {series: 'atrest_audit_gap{audit="a",gap="empty_store"}', values: 0}
      - {series: 'atrest_audit_answer{audit="b",answer="fail"}', values: 1}
      - {series: 'atrest_audit_answer{audit="c",answer="unknown"}', values: 1}
      - {series: 'atrest_audit_answer{audit="d",answer="error"}', values: 1}
      - {series: 'atrest_audit_gap{audit="e",gap="empty_store"}', values: 1}
    promql_expr_test:
      - expr: count by (alertname, audit) (ALERTS{alertstate="firing"})
        eval_time: 0m
        exp_samples:
          - {labels: '{alertname="AtrestAuditFailed",audit="b"}', value: 1}
          - {labels: '{alertname="AtrestAuditInconclusive",audit="c"}', value: 1}
          - {labels: '{alertname="AtrestAuditInconclusive",audit="d"}', value: 1}
          - {labels: '{alertname="AtrestAuditIncomplete",audit="e"}', value: 1}

  - name: An audit that stops running or disappears raises an alert.
    interval: 30m
    input_series:
      - {series: 'atrest_audit_timestamp_seconds{audit="fresh"}', values: 0+1800x60}
      - {series: 'atrest_audit_timestamp_seconds{audit="old"}', values: 0+0x60}
      - {series: 'atrest_audit_timestamp_seconds{audit="gone"}', values: 0+0x50}
    promql_expr_test:
      - expr: ALERTS
        eval_time: 25h
        exp_samples: []
      - expr: count by (alertname, audit) (ALERTS{alertstate="firing"})
        eval_time: 27h
        exp_samples:
          - {labels: '{alertname="AtrestAuditStale",audit="old"}', value: 1}
          - {labels: '{alertname="AtrestAuditAbsent",audit="gone"}', value: 1}

  - name: An audit that has never run raises an alert.
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="AtrestAuditAbsent"}', value: 1}
