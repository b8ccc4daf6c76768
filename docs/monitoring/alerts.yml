# Alert rules for the toy store. The `runbook_url` annotation of each alert is a path in the checkout. If you host
# the runbook, turn the paths into URLs:
#   sed 's|: docs/store/runbook.md|: https://wiki.example.com/toystore/runbook|' alerts.yml > /etc/prometheus/alerts.yml
#
# A critical alert means that shoppers are affected, or soon will be. A warning means that one more failure would affect
# them, and can wait until working hours.
#
# Targets may have additional labels, such as `pod`. The rules that combine several processes keep only `cluster`,
# `namespace`, `job` and `group`, so an Alertmanager route for those alerts cannot match other target labels.
#
# If one Prometheus monitors several stores, give each its own `namespace` or `cluster` label, or add your own label to
# every `by` and `on` below. Otherwise a healthy store hides the failure of another. All processes of one store need the
# same values, so remove `cluster` from those lists if a store spans clusters.
groups:
  - name: toystore-shoppers
    rules:
      - alert: ToystoreNoLeader
        expr: max by (cluster, namespace, job) (toystore_readiness_check{check="leader"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No frontend can find a leader of the order replicas, so no order can be placed.
          runbook_url: docs/store/runbook.md#toystorenoleader

      - alert: ToystoreStockNotShown
        # A frontend that is down counts as 0, because it cannot serve products either.
        expr: |
          max by (cluster, namespace, job) (
            toystore_readiness_check{check="catalog"} or 0 * up{job="toystore-frontend"}
          ) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No frontend can serve products and their stock.
          runbook_url: docs/store/runbook.md#toystorestocknotshown

      - alert: ToystoreOrdersRefused
        expr: |
          sum by (cluster, namespace, job) (
            rate(toystore_frontend_order_seconds_count{outcome=~"no_leader|unavailable|overloaded|outcome_unknown"}[2m])
          )
          / sum by (cluster, namespace, job) (rate(toystore_frontend_order_seconds_count[2m])) > 0.05
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | humanizePercentage }} of orders are rejected or have an unknown outcome.'
          runbook_url: docs/store/runbook.md#toystoreordersrefused

  - name: toystore-members
    rules:
      - alert: ToystoreTooFewMembers
        expr: up{job=~"toystore-.+"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} ({{ $labels.job }}) does not respond.'
          runbook_url: docs/store/runbook.md#toystoretoofewmembers

      - alert: ToystoreMemberFarBehind
        expr: |
          leader_applied_index
            < on (cluster, namespace, job, group) group_left ()
          max by (cluster, namespace, job, group) (leader_commit_index offset 1m)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} lags more than a minute behind group {{ $labels.group }}.'
          runbook_url: docs/store/runbook.md#toystorememberfarbehind

      - alert: ToystoreManyLeaderChanges
        # A rolling deployment causes up to three leader changes.
        expr: max by (cluster, namespace, job, group) (increase(leader_changes_total[15m])) > 10
        labels: { severity: warning }
        annotations:
          summary: 'Group {{ $labels.group }} has changed its leader {{ $value | printf "%.0f" }} times in 15 minutes.'
          runbook_url: docs/store/runbook.md#toystoremanyleaderchanges

  - name: toystore-storage
    rules:
      - alert: ToystoreStorageNearlyFull
        expr: leader_disk_free_bytes < 1e9 or leader_disk_full == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The disk of {{ $labels.node }} is full, or has less than 1 GB left.'
          runbook_url: docs/store/runbook.md#toystorestoragenearlyfull

      - alert: ToystoreSlowSyncs
        expr: histogram_quantile(0.9, rate(leader_log_fsync_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The p90 latency of disk syncs on {{ $labels.node }} is {{ $value | humanizeDuration }}.'
          runbook_url: docs/store/runbook.md#toystoreslowsyncs

      - alert: ToystoreLogServerAway
        # Only the catalogs are checked, because this metric also rises on order replicas when no catalog is available.
        expr: min by (cluster, namespace, job, group) (leader_log_server_silent_seconds{group="catalog"}) > 10
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The PostgreSQL or etcd server that stores the log is unreachable or rejects writes.
          runbook_url: docs/store/runbook.md#toystorelogserveraway
