# Prometheus alerts for distsync. Each alert links to its runbook section. Adjust the thresholds to your application.
# The `application` label is a common tag (see docs/reference/meters.md). Prometheus adds the `instance` label.
groups:
  - name: distsync
    rules:
      - alert: SyncStoreUnreachable
        expr: max by (application, instance) (sync_backend_unreachable_seconds) > 10
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has been unable to reach the store for {{ $value | humanizeDuration }}"
          runbook: docs/operations/runbook.md#the-store-does-not-answer
      - alert: SyncDataLost
        expr: max by (application) (sync_backend_data_lost) > 0
        labels:
          severity: critical
        annotations:
          summary: "The store of {{ $labels.application }} has lost data, and backups are refused"
          runbook: docs/operations/runbook-recovery.md#the-store-has-lost-data
      # Suits a daily backup. The age is infinite if the store has recorded none.
      - alert: SyncBackupOld
        expr: min by (application) (sync_backup_age_seconds) > 93600
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The store of {{ $labels.application }} has no backup from the last 26 hours"
          runbook: docs/operations/runbook.md#the-last-backup-is-old
      - alert: SyncViewStale
        expr: max by (application, instance, topic) (sync_view_age_seconds) > 30
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The view of {{ $labels.topic }} on {{ $labels.instance }} has been stale for {{ $value | humanizeDuration }}"
          runbook: docs/operations/runbook.md#a-view-is-stale
      - alert: SyncUpdatesNotApplied
        expr: >-
          sum by (application, topic) (rate(sync_updates_total{outcome="not_applied"}[5m]))
          / sum by (application, topic) (rate(sync_updates_total[5m])) > 0.05
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the updates of {{ $labels.topic }} are not applied"
          runbook: docs/operations/runbook.md#updates-are-not-applied
      - alert: SyncUpdatesPending
        expr: max by (application, instance, topic) (sync_updates_pending) > 100
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} updates of {{ $labels.topic }} are pending on {{ $labels.instance }}"
          runbook: docs/operations/runbook.md#updates-are-not-applied
      - alert: SyncOutcomesUnknown
        expr: sum by (application, topic) (increase(sync_updates_total{outcome="unknown"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Some updates of {{ $labels.topic }} have an unknown outcome"
          runbook: docs/operations/runbook.md#outcomes-are-unknown
      - alert: SyncConflictsHigh
        expr: >-
          sum by (application, topic) (rate(sync_conflicts_total[5m]))
          / sum by (application, topic) (rate(sync_commit_latency_seconds_count[5m])) > 3
        for: 10m
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.topic }} averages {{ $value | humanize }} conflicts per commit"
          runbook: docs/operations/runbook.md#many-conflicts
      - alert: SyncUndecodable
        expr: sum by (application, instance, topic) (increase(sync_undecodable_total[10m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot decode a value in {{ $labels.topic }}"
          runbook: docs/operations/runbook.md#a-value-cannot-be-decoded
      - alert: SyncListenerFailing
        expr: sum by (application, topic) (increase(sync_listener_deliveries_total{outcome="failure"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "A listener of {{ $labels.topic }} is throwing exceptions"
          runbook: docs/operations/runbook.md#a-listener-fails
      - alert: SyncListenerBehind
        expr: max by (application, instance, topic) (sync_listener_lag_changes) > 512
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "A listener of {{ $labels.topic }} on {{ $labels.instance }} is {{ $value }} changes behind"
          runbook: docs/operations/runbook.md#a-listener-is-behind
      - alert: SyncListenerResets
        expr: sum by (application, topic) (increase(sync_listener_resets_total[15m])) > 0
        labels:
          severity: info
        annotations:
          summary: "Listeners of {{ $labels.topic }} were reset and skipped changes"
          runbook: docs/operations/runbook.md#a-listener-is-behind
      - alert: SyncBroadcastUnreachable
        expr: max by (application, instance) (sync_broadcast_unreachable_seconds) > 60
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has been unable to reach Kafka for {{ $value | humanizeDuration }}"
          runbook: docs/operations/redis.md#changes-are-not-broadcast
      - alert: SyncBroadcastPending
        expr: max by (application) (sync_broadcast_pending_commits) > 1000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} commits are waiting in the outbox, which drops commits when it is full"
          runbook: docs/operations/redis.md#changes-are-not-broadcast
      - alert: SyncBroadcastLost
        expr: sum by (application) (increase(sync_broadcast_lost_commits_total[15m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} commits were dropped from the outbox, so consumers of Kafka miss them"
          runbook: docs/operations/redis.md#changes-are-not-broadcast
      - alert: SyncPostgresSnapshotOld
        expr: max by (application) (sync_jdbc_snapshot_age) > 100000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A long transaction slows down the commits of {{ $labels.application }}"
          runbook: docs/operations/postgresql.md#postgresql-keeps-an-old-snapshot
      - alert: SyncPostgresConnectionsLow
        expr: min by (application) (sync_jdbc_free_connections) < 3
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "PostgreSQL has no room for another node of {{ $labels.application }}"
          runbook: docs/operations/postgresql.md#postgresql-has-too-many-connections
      - alert: SyncLocksLost
        expr: >-
          sum by (application) (increase(sync_locks_lost_total{reason!="maximum_hold"}[15m]))
          + sum by (application) (increase(sync_semaphores_lost_total{reason!="maximum_hold"}[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Holders lost locks or permits before releasing them"
          runbook: docs/operations/runbook-recipes.md#locks-are-lost
      - alert: SyncLocksStuck
        expr: >-
          sum by (application) (sync_locks_waiting_claims) > 0
          and sum by (application) (increase(sync_locks_acquire_seconds_count{outcome="granted"}[10m])) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} lock requests are waiting, and no lock has been granted for 10 minutes"
          runbook: docs/operations/runbook-recipes.md#a-lock-seems-stuck
      - alert: SyncNoLeader
        expr: max by (application, election) (sync_leader) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Election {{ $labels.election }} has no leader"
          runbook: docs/operations/runbook-recipes.md#the-leader-changes-or-there-is-none
      - alert: SyncLeaderFlapping
        expr: sum by (application, election) (increase(sync_leader_changes_total[15m])) > 4
        labels:
          severity: warning
        annotations:
          summary: "Election {{ $labels.election }} had {{ $value | humanize }} leader changes in 15 minutes"
          runbook: docs/operations/runbook-recipes.md#the-leader-changes-or-there-is-none
      - alert: SyncServiceEmpty
        expr: max by (application, service) (sync_registry_instances{status="up"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No instance of {{ $labels.service }} is up"
          runbook: docs/operations/runbook-recipes.md#a-service-has-no-instances
      - alert: SyncRegistrationFailing
        expr: max by (application, instance) (sync_registrations_instances{status="retrying"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot register"
          runbook: docs/operations/runbook-recipes.md#a-service-has-no-instances
      - alert: SyncCacheDegraded
        expr: min by (application, instance) (sync_cache_mode{mode="normal"}) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The caches of {{ $labels.instance }} are degraded"
          runbook: docs/operations/runbook-recipes.md#caches-are-degraded
      - alert: SyncConfigRejected
        expr: min by (application, instance) (sync_config_valid) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejects the newest configuration"
          runbook: docs/operations/runbook-recipes.md#a-configuration-change-has-no-effect
      - alert: SyncShardsUnowned
        expr: min by (application, group) (sync_shards_unowned_shards) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Shards of {{ $labels.group }} have no owner"
          runbook: docs/operations/runbook-recipes.md#shards-have-no-owner
      # Every node reports each job of the cluster. A node that cannot reach the store has old values, so it is left out.
      - alert: SyncJobOverdue
        expr: >-
          min by (application, name) (sync_jobs_overdue_seconds
          unless on (application, instance) sync_backend_unreachable_seconds > 0) > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Job {{ $labels.name }} is overdue by {{ $value | humanizeDuration }}"
          runbook: docs/operations/runbook-recipes.md#a-job-is-overdue
      - alert: SyncJobFailing
        expr: >-
          min by (application, name) (sync_jobs_failures_attempts
          unless on (application, instance) sync_backend_unreachable_seconds > 0) >= 3
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Job {{ $labels.name }} has failed {{ $value }} times in a row"
          runbook: docs/operations/runbook-recipes.md#a-job-keeps-failing
      - alert: SyncJobRunningLong
        expr: >-
          min by (application, name) (sync_jobs_running_seconds
          unless on (application, instance) sync_backend_unreachable_seconds > 0) > 3600
        for: 1m
        labels:
          severity: info
        annotations:
          summary: "Job {{ $labels.name }} has been running for {{ $value | humanizeDuration }}"
          runbook: docs/operations/runbook-recipes.md#a-run-does-not-end
      - alert: SyncJobsBlocked
        expr: max by (application, instance) (sync_jobs_blocked) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot run {{ $value }} of its jobs"
          runbook: docs/operations/runbook-recipes.md#a-node-cannot-run-its-jobs
      - alert: SyncProjectionFailed
        expr: max by (application, store, projection) (sync_projection_state{state="failed"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Projection {{ $labels.projection }} of {{ $labels.store }} has failed"
          runbook: docs/operations/runbook-recipes.md#a-projection-has-stopped-or-lags
      - alert: SyncProjectionStalled
        expr: max by (application, store, projection) (sync_projection_stalled_seconds) > 300
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Projection or handler {{ $labels.projection }} of {{ $labels.store }} makes no progress"
          runbook: docs/operations/runbook-recipes.md#a-projection-has-stopped-or-lags
      - alert: SyncProjectionBehind
        expr: max by (application, store, projection) (sync_projection_lag_revisions) > 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Projection {{ $labels.projection }} of {{ $labels.store }} lags"
          runbook: docs/operations/runbook-recipes.md#a-projection-has-stopped-or-lags
      - alert: SyncEventStoreFull
        expr: max by (application, store) (sync_events_size_bytes / sync_events_limit_bytes) > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Event store {{ $labels.store }} is {{ $value | humanizePercentage }} full"
          runbook: docs/operations/runbook-recipes.md#an-event-store-is-full
      - alert: SyncRaftNoMajority
        expr: max by (application, instance) (sync_raft_majority) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reaches no majority"
          runbook: docs/operations/raft.md#a-raft-member-has-no-majority
      - alert: SyncRaftMemberBehind
        expr: max by (application) (sync_raft_lag) > 100
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A Raft member of {{ $labels.application }} is down or lags"
          runbook: docs/operations/raft.md#a-raft-member-is-down
      - alert: SyncRaftStateLarge
        expr: max by (application) (sync_raft_state_size_bytes / sync_raft_state_quota_bytes) > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The Raft state of {{ $labels.application }} is near its quota"
          runbook: docs/operations/raft.md#the-raft-state-is-near-its-quota
      - alert: SyncRaftElections
        expr: max by (application) (changes(sync_raft_term[15m])) > 5
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The Raft leader of {{ $labels.application }} changes often"
          runbook: docs/operations/raft.md#raft-elections-are-frequent
