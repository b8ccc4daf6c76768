rule_files: [../../../../docs/monitoring/job-alerts.yml]
tests:
  - name: a failure fires through a change of leaders, and ends although the old leader is cut off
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

  - name: a restart is no alert, an application that stays away is
    interval: 1m
    input_series:
      - {
          series: 'leader_job_last_success_timestamp_seconds{node="a",name="nightly"}',
          values: 1x9 stale _x3 1x9 stale,
        }
    alert_rule_test:
      - { alertname: JobOverdue, eval_time: 13m }
      - { alertname: JobOverdue, eval_time: 40m, exp_alerts: *overdue }
