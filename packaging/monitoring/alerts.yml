# Prometheus rules for a nightly `atrest audit --prometheus FILE`. Add this file to `rule_files`.
groups:
  - name: atrest-audit
    rules:
      - alert: AtrestAuditFailed
        expr: atrest_audit_answer{answer="fail"} == 1
        labels:
          severity: critical
        annotations:
          summary: "The store {{ $labels.audit }} on {{ $labels.instance }} is not fully encrypted."
          description: The audit's report gives the cause, and the command that removes it.

      - alert: AtrestAuditInconclusive
        expr: atrest_audit_answer{answer=~"unknown|error"} == 1
        labels:
          severity: warning
        annotations:
          summary: "The audit {{ $labels.audit }} on {{ $labels.instance }} proved nothing."
          description: "Its answer is {{ $labels.answer }}. The output of the audit says why."

      # An audit that runs on one node of a cluster always lacks the other nodes.
      - alert: AtrestAuditIncomplete
        expr: atrest_audit_gap{gap!="missing_nodes"} == 1
        labels:
          severity: warning
        annotations:
          summary: "The audit {{ $labels.audit }} on {{ $labels.instance }} is incomplete."
          description: "The reason is {{ $labels.gap }}."

      - alert: AtrestAuditStale
        expr: time() - atrest_audit_timestamp_seconds > 26 * 3600
        labels:
          severity: warning
        annotations:
          summary: "The audit {{ $labels.audit }} on {{ $labels.instance }} is over 26 hours old."
          description: Check the timer or the CronJob, and whether the audit can write its file.

      # The first part finds an audit that has disappeared, and the second that there is none.
      - alert: AtrestAuditAbsent
        expr: >-
          group by (instance, audit) (last_over_time(atrest_audit_timestamp_seconds[7d]))
          unless group by (instance, audit) (atrest_audit_timestamp_seconds)
          or absent_over_time(atrest_audit_timestamp_seconds[7d])
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The metrics of an audit are missing.
          description: Check that the audit runs, and that the node exporter reads its file.
