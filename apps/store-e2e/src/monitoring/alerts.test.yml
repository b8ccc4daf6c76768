# Run with `promtool test rules`. Checks when each alert fires and clears, with the production durations.
rule_files: [../../../../docs/monitoring/alerts.yml]
evaluation_interval: 15s

tests:
  - name: a leader change, restarts and a deployment fire no alert
    interval: 15s
    input_series:
      # A frontend briefly fails its readiness checks for the leader and the catalog.
      - series: toystore_readiness_check{job="toystore-frontend", instance="a", check="leader"}
        values: 1x10 0 1x60
      - series: toystore_readiness_check{job="toystore-frontend", instance="a", check="catalog"}
        values: 1x10 0 0 1x60
      # An order replica is down for three minutes.
      - series: up{job="toystore-frontend", instance="a"}
        values: 1x70
      - series: up{job="toystore-order", instance="b"}
        values: 1x10 0x11 1x50
      # A single order fails while there is little traffic.
      - series: toystore_frontend_order_seconds_count{job="toystore-frontend", instance="a", outcome="unavailable"}
        values: 0x20 1x50
      - series: toystore_frontend_order_seconds_count{job="toystore-frontend", instance="a", outcome="placed"}
        values: 7x70
      # Two deployments, one after the other.
      - series: leader_changes_total{job="toystore-order", instance="b", node="order-1", group="orders"}
        values: 1x10 2x3 3x3 4x3 5x3 6x3 7x50
      # A member catches up after a restart.
      - series: leader_commit_index{job="toystore-order", instance="b", node="order-1", group="orders"}
        values: 1000+10x70
      - series: leader_applied_index{job="toystore-order", instance="b", node="order-1", group="orders"}
        values: 1000+10x70
      - series: leader_applied_index{job="toystore-order", instance="c", node="order-2", group="orders"}
        values: 1000x10 1000x10 1200+10x50
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[17m])', eval_time: 17m, exp_samples: [] }
      # Alerts were pending, which shows that the query above would have found a firing one.
      - {
          expr: 'count(count_over_time(ALERTS{alertstate="pending"}[17m])) > bool 2',
          eval_time: 17m,
          exp_samples: [{ labels: '{}', value: 1 }],
        }

  - name: no leader
    interval: 15s
    input_series:
      - {
          series: 'toystore_readiness_check{job="toystore-frontend", instance="a", check="leader"}',
          values: 1x3 0x20 1x20,
        }
      - {
          series: 'toystore_readiness_check{job="toystore-frontend", instance="b", check="leader"}',
          values: 1x3 0x20 1x20,
        }
    promql_expr_test:
      - { expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m45s, exp_samples: [] }
      - { expr: *firing, eval_time: 2m, exp_samples: [{ labels: '{alertname="ToystoreNoLeader"}', value: 1 }] }
      - { expr: *firing, eval_time: 7m, exp_samples: [] }

  - name: only one of two frontends serves products, and then both are down
    interval: 15s
    input_series:
      - {
          series: 'toystore_readiness_check{job="toystore-frontend", instance="a", check="catalog"}',
          values: 0x20 stale _x40,
        }
      - {
          series: 'toystore_readiness_check{job="toystore-frontend", instance="b", check="catalog"}',
          values: 1x20 stale _x40,
        }
      - { series: 'up{job="toystore-frontend", instance="a"}', values: 1x20 0x40 }
      - { series: 'up{job="toystore-frontend", instance="b"}', values: 1x20 0x40 }
    promql_expr_test:
      - { expr: *firing, eval_time: 5m, exp_samples: [] }
      - { expr: *firing, eval_time: 6m30s, exp_samples: [{ labels: '{alertname="ToystoreStockNotShown"}', value: 1 }] }

  - name: one order in ten fails
    interval: 15s
    input_series:
      - series: toystore_frontend_order_seconds_count{job="toystore-frontend", instance="a", outcome="no_leader"}
        values: 0+1x40 40x40
      - series: toystore_frontend_order_seconds_count{job="toystore-frontend", instance="a", outcome="placed"}
        values: 0+9x80
      # Insufficient stock is not a failure of the store, so it does not count.
      - series: toystore_frontend_order_seconds_count{job="toystore-frontend", instance="a", outcome="insufficient_stock"}
        values: 0x40 0+9x40
    promql_expr_test:
      - { expr: *firing, eval_time: 3m, exp_samples: [] }
      - { expr: *firing, eval_time: 4m, exp_samples: [{ labels: '{alertname="ToystoreOrdersRefused"}', value: 1 }] }
      - { expr: *firing, eval_time: 15m, exp_samples: [] }

  - name: one member is down, and another lags behind
    interval: 15s
    input_series:
      - { series: 'up{job="toystore-order", instance="a"}', values: 0x30 1x30 }
      - { series: 'up{job="something-else", instance="a"}', values: 0x60 }
      - series: leader_commit_index{job="toystore-order", instance="b", node="order-2", group="orders"}
        values: 100+10x60
      - series: leader_applied_index{job="toystore-order", instance="b", node="order-2", group="orders"}
        values: 100+10x60
      - series: leader_applied_index{job="toystore-order", instance="c", node="order-3", group="orders"}
        values: 100x60
    promql_expr_test:
      - { expr: *firing, eval_time: 4m45s, exp_samples: [] }
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="ToystoreTooFewMembers"}', value: 1 }
          - { labels: '{alertname="ToystoreMemberFarBehind"}', value: 1 }
      - { expr: *firing, eval_time: 9m, exp_samples: [{ labels: '{alertname="ToystoreMemberFarBehind"}', value: 1 }] }

  - name: leaders change every minute
    interval: 15s
    input_series:
      - series: leader_changes_total{job="toystore-order", instance="a", node="order-1", group="orders"}
        values: 1 1 1 1 2 2 2 2 3 3 3 3 4 4 4 4 5 5 5 5 6 6 6 6 7 7 7 7 8 8 8 8 9 9 9 9 10 10 10 10 11 11 11 11 12 12 12 12 13x90
    promql_expr_test:
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
      - {
          expr: *firing,
          eval_time: 13m,
          exp_samples: [{ labels: '{alertname="ToystoreManyLeaderChanges"}', value: 1 }],
        }
      - { expr: *firing, eval_time: 30m, exp_samples: [] }

  - name: one disk is nearly full, another one slow
    interval: 15s
    input_series:
      - { series: 'leader_disk_free_bytes{instance="a", node="order-1"}', values: 9e9x10 9e8x20 9e9x60 }
      - { series: 'leader_disk_full{instance="a", node="order-1"}', values: 0x90 }
      - { series: 'leader_log_fsync_seconds_bucket{instance="b", node="order-2", le="0.5"}', values: 0x90 }
      - { series: 'leader_log_fsync_seconds_bucket{instance="b", node="order-2", le="1"}', values: 0+5x90 }
      - { series: 'leader_log_fsync_seconds_bucket{instance="b", node="order-2", le="+Inf"}', values: 0+5x90 }
    promql_expr_test:
      - { expr: *firing, eval_time: 3m30s, exp_samples: [] }
      - { expr: *firing, eval_time: 4m, exp_samples: [{ labels: '{alertname="ToystoreStorageNearlyFull"}', value: 1 }] }
      - { expr: *firing, eval_time: 12m, exp_samples: [{ labels: '{alertname="ToystoreSlowSyncs"}', value: 1 }] }

  - name: an outage of the log server fires, but a missing catalog does not count as one
    interval: 15s
    input_series:
      - {
          series: 'leader_log_server_silent_seconds{instance="a", node="catalog", group="catalog"}',
          values: 0.1x20 5+15x20 0.1x20,
        }
      - { series: 'leader_log_server_silent_seconds{instance="b", node="order-1", group="orders"}', values: 5+15x60 }
    promql_expr_test:
      - { expr: *firing, eval_time: 5m, exp_samples: [] }
      - { expr: *firing, eval_time: 7m, exp_samples: [{ labels: '{alertname="ToystoreLogServerAway"}', value: 1 }] }
      - { expr: *firing, eval_time: 11m, exp_samples: [] }

  # Service discovery gives each target labels of its own, here `pod` and `zone`.
  - name: with extra target labels, the failure of one pod is not reported as a failure of the store
    interval: 1m
    input_series:
      - series: toystore_readiness_check{namespace="shop", job="toystore-frontend", instance="a", pod="a", zone="a", check="leader"}
        values: 0x15
      - series: toystore_readiness_check{namespace="shop", job="toystore-frontend", instance="b", pod="b", zone="b", check="leader"}
        values: 1x15
      - series: toystore_readiness_check{namespace="shop", job="toystore-frontend", instance="a", pod="a", zone="a", check="catalog"}
        values: 0x15
      - series: toystore_readiness_check{namespace="shop", job="toystore-frontend", instance="b", pod="b", zone="b", check="catalog"}
        values: 1x15
      - series: toystore_frontend_order_seconds_count{namespace="shop", job="toystore-frontend", instance="a", pod="a", zone="a", outcome="no_leader"}
        values: 0+4x15
      - series: toystore_frontend_order_seconds_count{namespace="shop", job="toystore-frontend", instance="b", pod="b", zone="b", outcome="placed"}
        values: 0+400x15
      - series: leader_log_server_silent_seconds{namespace="shop", job="toystore-catalog", instance="c", pod="c", zone="c", group="catalog"}
        values: 60+60x15
      - series: leader_log_server_silent_seconds{namespace="shop", job="toystore-catalog", instance="d", pod="d", zone="d", group="catalog"}
        values: 0x15
    promql_expr_test:
      - expr: &firingByStore 'count by (alertname, namespace) (ALERTS{alertstate="firing"})'
        eval_time: 15m
        exp_samples: []

  - name: with extra target labels, members are compared with each other and a group has one alert
    interval: 1m
    input_series:
      - series: leader_commit_index{namespace="shop", job="toystore-order", instance="a", pod="a", zone="a", group="orders"}
        values: 100+40x15
      - series: leader_applied_index{namespace="shop", job="toystore-order", instance="a", pod="a", zone="a", group="orders"}
        values: 100+40x15
      - series: leader_commit_index{namespace="shop", job="toystore-order", instance="b", pod="b", zone="b", group="orders"}
        values: 100x15
      - series: leader_applied_index{namespace="shop", job="toystore-order", instance="b", pod="b", zone="b", group="orders"}
        values: 100x15
      - series: leader_changes_total{namespace="shop", job="toystore-order", instance="a", pod="a", zone="a", group="orders"}
        values: 0+1x15
      - series: leader_changes_total{namespace="shop", job="toystore-order", instance="b", pod="b", zone="b", group="orders"}
        values: 0+1x15
    promql_expr_test:
      - expr: *firingByStore
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="ToystoreMemberFarBehind", namespace="shop"}', value: 1 }
          - { labels: '{alertname="ToystoreManyLeaderChanges", namespace="shop"}', value: 1 }

  - name: stores in different namespaces neither hide nor cause alerts of each other
    interval: 1m
    input_series:
      - series: toystore_readiness_check{namespace="shop", job="toystore-frontend", instance="a", pod="a", zone="a", check="leader"}
        values: 0x15
      - series: toystore_readiness_check{namespace="other", job="toystore-frontend", instance="b", pod="b", zone="b", check="leader"}
        values: 1x15
      - series: leader_commit_index{namespace="shop", job="toystore-order", instance="c", pod="c", zone="c", group="orders"}
        values: 100x15
      - series: leader_applied_index{namespace="shop", job="toystore-order", instance="c", pod="c", zone="c", group="orders"}
        values: 100x15
      - series: leader_commit_index{namespace="other", job="toystore-order", instance="d", pod="d", zone="d", group="orders"}
        values: 9000x15
    promql_expr_test:
      - expr: *firingByStore
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="ToystoreNoLeader", namespace="shop"}', value: 1 }
