rule_files: [../../../../docs/monitoring/job-alerts.yml]
tests:
  - name: a failure fires through a change of leaders, and ends although the old leader is partitioned
    interval: 1m
    input_series:
      - { series: 'leader_job_failing{job="shop",group="main",node="a",name="nightly"}', values: 0x4 1x30 }
      - { series: 'leader_job_failing{job="shop",group="main",node="b",name="nightly"}', values: 0x4 1x14 0x15 }
      - { series: 'leader_serving{job="shop",group="main",node="a"}', values: 1x9 0x25 }
      - { series: 'leader_serving{job="shop",group="main",node="b"}', values: 0x11 1x23 }
    alert_rule_test:
      - { alertname: JobFailed, eval_time: 4m }
      - alertname: JobFailed
        eval_time: 5m
        exp_alerts: &failed
          - exp_labels: { job: shop, group: main, name: nightly }
            exp_annotations: { summary: 'The last run of nightly failed, was interrupted or was missed.' }
      - { alertname: JobFailed, eval_time: 11m, exp_alerts: *failed }
      - { alertname: JobFailed, eval_time: 30m }

  - name: the newest success that any instance knows counts
    interval: 1m
    input_series:
      - { series: 'leader_job_last_success_timestamp_seconds{node="a",name="nightly"}', values: 0x1700 }
      - { series: 'leader_job_last_success_timestamp_seconds{node="b",name="nightly"}', values: 0x59 3600x1640 }
    alert_rule_test:
      - { alertname: JobOverdue, eval_time: 27h }
      - alertname: JobOverdue
        eval_time: 27h11m
        exp_alerts: &overdue
          - exp_labels: { name: nightly }
            exp_annotations: { summary: No success of nightly is known from the last 26 hours. }

  - name: a restart fires no alert, but an application that stays down does
    interval: 1m
    input_series:
      - {
          series: 'leader_job_last_success_timestamp_seconds{node="a",name="nightly"}',
          values: 1x9 stale _x3 1x9 stale,
        }
    alert_rule_test:
      - { alertname: JobOverdue, eval_time: 13m }
      - { alertname: JobOverdue, eval_time: 40m, exp_alerts: *overdue }

  - name: a failure in one namespace is reported for that namespace, whatever labels the targets have
    interval: 1m
    input_series:
      - { series: 'leader_job_failing{namespace="test",job="shop",pod="a",group="main",name="nightly"}', values: 1x5 }
      - { series: 'leader_serving{namespace="test",job="shop",pod="a",group="main"}', values: 1x5 }
      - { series: 'leader_job_failing{namespace="live",job="shop",pod="a",group="main",name="nightly"}', values: 0x5 }
      - { series: 'leader_serving{namespace="live",job="shop",pod="a",group="main"}', values: 1x5 }
    alert_rule_test:
      - alertname: JobFailed
        eval_time: 5m
        exp_alerts:
          - exp_labels: { namespace: test, job: shop, group: main, name: nightly }
            exp_annotations: { summary: 'The last run of nightly failed, was interrupted or was missed.' }

  - name: an unassigned job fires once across a change of leaders, and ends although the old leader is partitioned
    interval: 1m
    input_series:
      - { series: 'leader_job_unassigned{job="shop",pod="a",group="main",name="nightly"}', values: 1x30 }
      - { series: 'leader_job_unassigned{job="shop",pod="b",group="main",name="nightly"}', values: 1x15 stale }
      # This one is unassigned only during a deployment.
      - { series: 'leader_job_unassigned{job="shop",pod="b",group="main",name="export"}', values: _x6 1x5 stale }
      - { series: 'leader_serving{job="shop",pod="a",group="main"}', values: 1x4 0x25 }
      - { series: 'leader_serving{job="shop",pod="b",group="main"}', values: 0x4 1x25 }
    alert_rule_test:
      - { alertname: JobUnassigned, eval_time: 9m }
      - alertname: JobUnassigned
        eval_time: 11m
        exp_alerts:
          - exp_labels: { job: shop, group: main, name: nightly }
            exp_annotations: { summary: 'nightly does not run, because the leader of group main does not have it.' }
      - { alertname: JobUnassigned, eval_time: 23m }

  - name: stored requests fire while no worker leads, and not while a busy leader applies them
    interval: 1m
    input_series:
      - { series: 'leader_job_requests_waiting{job="api",pod="a",group="main"}', values: 3x40 }
      - { series: 'leader_serving{job="api",pod="a",group="main"}', values: 0x40 }
      - { series: 'leader_serving{job="worker",pod="b",group="main"}', values: 1x15 stale }
    alert_rule_test:
      - { alertname: JobRequestsWaiting, eval_time: 15m }
      - { alertname: JobRequestsWaiting, eval_time: 24m }
      - alertname: JobRequestsWaiting
        eval_time: 28m
        exp_alerts:
          - exp_labels: { job: api, group: main }
            exp_annotations: { summary: 'Stored requests that wait because no instance leads group main: 3.' }

  - name: schedules fire at 80 % of their limit
    interval: 1m
    input_series:
      - { series: 'leader_job_schedules_used_ratio{node="a",group="main"}', values: 0.79x4 0.8x4 }
    alert_rule_test:
      - { alertname: SchedulesNearLimit, eval_time: 4m }
      - alertname: SchedulesNearLimit
        eval_time: 5m
        exp_alerts:
          - exp_labels: { group: main }
            exp_annotations:
              { summary: The schedules of group main use 80% of the limit at which new ones are refused. }

  - name: failing schedules fire one alert with their count, which ends with the last of them
    interval: 1m
    input_series:
      - { series: 'leader_job_failing{pod="a",group="main",name="sync"}', values: 1x9 0x10 }
      - { series: 'leader_job_schedules_failing{pod="a",group="main",name="sync"}', values: 3x9 0x10 }
      - { series: 'leader_job_schedules_failing{pod="b",group="main",name="sync"}', values: 7x20 }
      - { series: 'leader_serving{pod="a",group="main"}', values: 1x20 }
      - { series: 'leader_serving{pod="b",group="main"}', values: 0x20 }
    alert_rule_test:
      - { alertname: JobFailed, eval_time: 5m }
      - alertname: SchedulesFailing
        eval_time: 5m
        exp_alerts:
          - exp_labels: { group: main, name: sync }
            exp_annotations: { summary: 'Failing schedules of sync: 3. The jobs page lists them.' }
      - { alertname: SchedulesFailing, eval_time: 17m }

  - name: a long wait fires, and a backlog that drains after a resume does not
    interval: 1m
    input_series:
      - { series: 'leader_job_longest_wait_seconds{pod="a",group="main",name="sync"}', values: 0+60x20 }
      - { series: 'leader_job_longest_wait_seconds{pod="a",group="main",name="mail"}', values: 0x14 9000x3 0x2 }
      - { series: 'leader_serving{pod="a",group="main"}', values: 1x20 }
    alert_rule_test:
      - { alertname: SchedulesWaiting, eval_time: 15m }
      - alertname: SchedulesWaiting
        eval_time: 18m
        exp_alerts:
          - exp_labels: { group: main, name: sync }
            exp_annotations: { summary: A run of sync has been due for 18m 0s. The jobs page shows why it waits. }

  - name: a rejected request fires for 15 minutes, also if it creates the series
    interval: 1m
    input_series:
      - { series: 'leader_job_requests_rejected_total{pod="a",group="main",name="sync"}', values: 0x19 1x30 }
      - { series: 'leader_job_requests_rejected_total{pod="a",group="main",name="gone"}', values: _x20 1x30 }
    alert_rule_test:
      - { alertname: JobRequestRejected, eval_time: 19m }
      - alertname: JobRequestRejected
        eval_time: 21m
        exp_alerts:
          - exp_labels: { group: main, name: sync }
            exp_annotations: { summary: A stored request for sync was rejected. The leader's log has the reason. }
          - exp_labels: { group: main, name: gone }
            exp_annotations: { summary: A stored request for gone was rejected. The leader's log has the reason. }
      - { alertname: JobRequestRejected, eval_time: 40m }

  - name: leadership flaps, unless deployments and operators move it
    interval: 1m
    input_series:
      - {
          series: 'leader_step_downs_total{job="shop",group="main",node="a",reason="network"}',
          values: 0x40 1x9 2 3x60,
        }
      - { series: 'leader_step_downs_total{job="shop",group="main",node="b",reason="lost"}', values: 0x50 1 2x60 }
      - { series: 'leader_step_downs_total{job="shop",group="main",node="a",reason="shutdown"}', values: 0+1x110 }
      - { series: 'leader_step_downs_total{job="shop",group="main",node="a",reason="transfer"}', values: 0+1x110 }
      - { series: 'leader_step_downs_total{job="shop",group="main",node="a",reason="priority"}', values: 0+1x110 }
      - { series: 'leader_step_downs_total{job="shop",group="main",node="a",reason="jobs"}', values: 0+1x110 }
      - { series: 'leader_step_downs_total{job="shop",group="main",node="a",reason="ineligible"}', values: 0+1x110 }
    alert_rule_test:
      - { alertname: LeadershipFlapping, eval_time: 50m }
      - alertname: LeadershipFlapping
        eval_time: 55m
        exp_alerts:
          - exp_labels: { job: shop, group: main }
            exp_annotations:
              summary: Leaders of group main keep stepping down. leader_step_downs_total has the reasons.
      - { alertname: LeadershipFlapping, eval_time: 100m }
