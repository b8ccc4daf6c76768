# Alerts for the jobs of @quorumkit/leader. See docs/leader/managing-jobs.md#errors-and-alerts.
# If a label other than `cluster` or `namespace` separates your environments, add it to each `by` list.
groups:
  - name: leader-jobs
    rules:
      - alert: JobFailed
        # Only the leader's value counts, because a partitioned instance has an old copy.
        # This rule can miss the failure of a job that runs more often than Prometheus scrapes.
        # For such a job, alert on `increase(leader_job_runs_total{outcome="failed"}[15m])`.
        expr: max by (cluster, namespace, job, group, name) ((leader_job_failing unless leader_job_schedules_failing > 0) and ignoring (name) leader_serving == 1) == 1
        keep_firing_for: 5m
        annotations:
          summary: The last run of {{ $labels.name }} failed, was interrupted or was missed.

      - alert: SchedulesFailing
        # Raise the threshold if a few failing tenants are normal.
        expr: max by (cluster, namespace, job, group, name) (leader_job_schedules_failing and ignoring (name) leader_serving == 1) > 0
        keep_firing_for: 5m
        annotations:
          summary: 'Failing schedules of {{ $labels.name }}: {{ $value }}. The jobs page lists them.'

      - alert: SchedulesWaiting
        expr: max by (cluster, namespace, job, group, name) (leader_job_longest_wait_seconds and ignoring (name) leader_serving == 1) > 600
        for: 5m
        keep_firing_for: 5m
        annotations:
          summary: A run of {{ $labels.name }} has been due for {{ $value | humanizeDuration }}. The jobs page shows why it waits.

      - alert: SchedulesNearLimit
        expr: max by (cluster, namespace, job, group) (leader_job_schedules_used_ratio) >= 0.8
        keep_firing_for: 5m
        annotations:
          summary: The schedules of group {{ $labels.group }} use {{ $value | humanizePercentage }} of the limit at which new ones are refused.

      - alert: JobRequestRejected
        # The second part finds a series whose first value is not 0.
        expr: >-
          sum by (cluster, namespace, job, group, name) (increase(leader_job_requests_rejected_total[15m]) > 0
          or (leader_job_requests_rejected_total > 0 unless last_over_time(leader_job_requests_rejected_total[1h] offset 15m)))
        annotations:
          summary: A stored request for {{ $labels.name }} was rejected. The leader's log has the reason.

      - alert: JobRequestsWaiting
        # The leader may be another Prometheus job, such as a worker, than the instances that store the requests.
        expr: max by (cluster, namespace, job, group) (leader_job_requests_waiting) > 0 unless on (cluster, namespace, group) leader_serving == 1
        for: 10m
        annotations:
          summary: 'Stored requests that wait because no instance leads group {{ $labels.group }}: {{ $value }}.'

      - alert: JobUnassigned
        # The delay lets a deployment finish, during which the leader may lack a job.
        expr: max by (cluster, namespace, job, group, name) (leader_job_unassigned and ignoring (name) leader_serving == 1)
        for: 10m
        keep_firing_for: 5m
        annotations:
          summary: '{{ $labels.name }} does not run, because the leader of group {{ $labels.group }} does not have it.'

      - alert: LeadershipFlapping
        # The excluded reasons are deployments, operators' transfers, and the takeovers that follow them.
        expr: round(sum by (cluster, namespace, job, group) (increase(leader_step_downs_total{reason!~"shutdown|transfer|priority|jobs|ineligible"}[30m]))) >= 5
        keep_firing_for: 5m
        annotations:
          summary: Leaders of group {{ $labels.group }} keep stepping down. leader_step_downs_total has the reasons.

      - alert: JobOverdue
        # Copy this rule for each job that matters. It fires for a new job until the first success.
        # It also fires when the job hangs or is paused, or when no instance is up.
        expr: absent(time() - leader_job_last_success_timestamp_seconds{name="nightly"} < 26 * 3600)
        for: 10m
        labels: { name: nightly }
        annotations:
          summary: No success of nightly is known from the last 26 hours.
