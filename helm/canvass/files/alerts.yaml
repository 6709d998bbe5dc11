# Prometheus alerts. Each has a section in docs/runbooks/alerts.md. docs/operate/monitoring.md explains how to load and test
# them, and how to link to the runbooks.
# Use one job per cluster. Cluster-wide alerts group by namespace (if any) and job.
groups:
  - name: canvass-leader
    rules:
      - alert: CanvassNoLeader
        expr: >-
          max by (namespace, job) (kv_raft_leader_known) == 0
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "No node of {{ $labels.job }} knows a leader"
          description: "Writes and linearizable reads fail. /actuator/health/cluster/raft of any node says why."
          runbook: docs/runbooks/alerts.md#canvassnoleader
      - alert: CanvassTwoLeaders
        expr: >-
          count by (namespace, job) (kv_raft_role{role="leader"} == 1) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "More than one node of {{ $labels.job }} claims to be the leader"
          description: "One of them is cut off and should have resigned within an election timeout."
          runbook: docs/runbooks/alerts.md#canvasstwoleaders
      - alert: CanvassFrequentElections
        expr: >-
          max by (namespace, job) (sum without (cause) (increase(kv_raft_leader_changes_total{cause!="started"}[15m]))) > 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The leader of {{ $labels.job }} was lost {{ $value | humanize }} times in 15 minutes"
          description: "Each loss blocks writes for about one election timeout. /actuator/raft/elections lists the elections."
          runbook: docs/runbooks/alerts.md#canvassfrequentelections
  - name: canvass-quorum
    rules:
      - alert: CanvassQuorumAtRisk
        expr: >-
          ((kv_raft_failure_tolerance <= 0 or kv_raft_voters_reachable == kv_raft_voters_needed) and kv_raft_voters > 2) and on (namespace, job, instance) kv_raft_role{role="leader"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "One more lost voter of {{ $labels.job }} stops all writes"
          description: "At most a bare majority of the voters is reachable and healthy."
          runbook: docs/runbooks/alerts.md#canvassquorumatrisk
      - alert: CanvassMemberDown
        expr: >-
          max by (namespace, job, peer) (kv_peer_connected) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "No node of {{ $labels.job }} is connected to {{ $labels.peer }}"
          description: "The member is down, or cut off from all others."
          runbook: docs/runbooks/alerts.md#canvassmemberdown
      - alert: CanvassLinkBroken
        expr: >-
          max by (namespace, job) (kv_alarms{kind="link_broken"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Two running members of {{ $labels.job }} cannot reach each other"
          description: "The cluster may survive fewer failures. kvctl alarms names both ends."
          runbook: docs/runbooks/alerts.md#canvasslinkbroken
      - alert: CanvassLeaderSlow
        expr: >-
          max by (namespace, job) (kv_alarms{kind="leader_slow"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The leader of {{ $labels.job }} is slow, and has not handed over"
          description: "Writes take far longer than they would with another voter. kvctl alarms says why it stays."
          runbook: docs/runbooks/alerts.md#canvassleaderslow
      # The first term names a cluster whose metrics disappeared within the last day. The second fires if there is no
      # cluster at all. absent() alone would not fire while another cluster is scraped.
      - alert: CanvassNoMetrics
        expr: >-
          (group by (namespace, job) (last_over_time(kv_raft_leader_known[1d])) unless on (namespace, job) group by (namespace, job) (kv_raft_leader_known)) or absent_over_time(kv_raft_leader_known[23h])
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No node of {{ or $labels.job `Canvass` }} is scraped"
          description: "All its nodes are down, or Prometheus cannot reach them."
          runbook: docs/runbooks/alerts.md#canvassnometrics
      - alert: CanvassNodeNotReady
        expr: >-
          kv_node_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} is running but not ready"
          description: "The node is starting, catching up or awaiting promotion, or it was removed or has no leader."
          runbook: docs/runbooks/alerts.md#canvassnodenotready
      - alert: CanvassNodeStalled
        expr: >-
          kv_node_outage{reason=~"stalled|cut_off"} == 1
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} cannot serve: {{ $labels.reason }}"
          description: "The node makes no progress, although other voters do. It is not ready, and sheds its etcd clients."
          runbook: docs/runbooks/alerts.md#canvassnodestalled
  - name: canvass-replica
    rules:
      - alert: CanvassHalted
        expr: >-
          kv_raft_halted == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} has halted"
          description: "Its disk failed, its data is damaged, or an internal invariant was violated. See its log."
          runbook: docs/runbooks/alerts.md#canvasshalted
      - alert: CanvassCorrupt
        expr: >-
          max without (kind) (kv_alarms{kind="corrupt"}) > 0 or kv_raft_damaged == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} has damaged data"
          description: "The node has halted, and a restart will not repair it. The other nodes keep running."
          runbook: docs/runbooks/alerts.md#canvasscorrupt
      - alert: CanvassStatesDiffer
        expr: >-
          kv_alarms{kind="states_differ"} > 0
        labels:
          severity: critical
        annotations:
          summary: "Replicas of {{ $labels.job }} hold different states"
          description: "Their state hashes differ at the same log index, so reads can return different results on different nodes."
          runbook: docs/runbooks/alerts.md#canvassstatesdiffer
      - alert: CanvassLoopStuck
        expr: >-
          kv_raft_loop_age_seconds > 5
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "The consensus loop of {{ $labels.instance }} of {{ $labels.job }} is stuck"
          description: "Liveness fails after 30 s, so that a supervisor can restart the node."
          runbook: docs/runbooks/alerts.md#canvassloopstuck
      - alert: CanvassApplyLag
        expr: >-
          kv_raft_apply_lag > 10000
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} has not applied {{ $value | humanize }} committed entries"
          description: "Reads on this node are delayed or stale."
          runbook: docs/runbooks/alerts.md#canvassapplylag
      - alert: CanvassReplicationLag
        expr: >-
          kv_peer_lag > 50000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer }} of {{ $labels.job }} is {{ $value | humanize }} log entries behind"
          description: "If the leader compacts the missing entries, the member will need a snapshot."
          runbook: docs/runbooks/alerts.md#canvassreplicationlag
      - alert: CanvassSnapshotFailing
        expr: >-
          increase(kv_raft_snapshots_total{outcome="failed"}[30m]) > 2
        labels:
          severity: warning
        annotations:
          summary: "Snapshots {{ $labels.direction }} by {{ $labels.instance }} of {{ $labels.job }} fail"
          description: "A lagging member cannot catch up until a snapshot transfer succeeds."
          runbook: docs/runbooks/alerts.md#canvasssnapshotfailing
  - name: canvass-disk
    rules:
      - alert: CanvassDiskTooSmall
        expr: >-
          kv_storage_needed_bytes > (kv_storage_total_bytes > 0)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} needs a disk of {{ $value | humanize1024 }}B"
          description: "The disk is too small for the state's compactions and snapshots."
          runbook: docs/runbooks/alerts.md#canvassdisktoosmall
      - alert: CanvassHistoryShortened
        expr: >-
          sum by (namespace, job) (increase(kv_store_history_shortened_total[1h])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has compacted history early, because a disk was short of space"
          description: "Earlier changes can be undone only from a backup."
          runbook: docs/runbooks/alerts.md#canvasshistoryshortened
      - alert: CanvassDiskLow
        expr: >-
          kv_storage_free_bytes < 2 * kv_storage_reserve_bytes
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} of {{ $labels.job }} has {{ $value | humanize1024 }}B left"
          description: "Writes that need space will be rejected when free space falls below kv.disk.min-free."
          runbook: docs/runbooks/alerts.md#canvassdisklow
      - alert: CanvassDiskRefusesWrites
        expr: >-
          kv_storage_low == 1 or max without (kind) (kv_alarms{kind="disk_low"}) > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} is rejecting writes: low disk space"
          description: "Clients get 507. Reads and deletes work. A restart frees nothing."
          runbook: docs/runbooks/alerts.md#canvassdiskrefuseswrites
      - alert: CanvassBackupFailing
        expr: >-
          max by (namespace, job) (kv_alarms{kind="backup_failed"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Scheduled backups of {{ $labels.job }} are failing"
          description: "The destination may be unreachable or full. Earlier backups are kept."
          runbook: docs/runbooks/alerts.md#canvassbackupfailing
      - alert: CanvassBackupOverdue
        expr: >-
          max by (namespace, job) (kv_backup_overdue_seconds) > 7200
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "A backup of {{ $labels.job }} is overdue by {{ $value | humanizeDuration }}"
          description: "A restore would lose every write since the last backup."
          runbook: docs/runbooks/alerts.md#canvassbackupoverdue
      - alert: CanvassStartedEmpty
        expr: >-
          max by (namespace, job) (kv_alarms{kind="started_empty"}) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} started empty, although a backup has data"
          description: "The nodes may have lost their disks. A restore loses the writes since then."
          runbook: docs/runbooks/alerts.md#canvassstartedempty
      - alert: CanvassFsyncSlow
        expr: >-
          histogram_quantile(0.99, sum by (namespace, job, instance, le) (rate(kv_raft_append_fsync_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} of {{ $labels.job }} syncs slowly: {{ $value | humanizeDuration }} at the 99th percentile"
          description: "Each write waits for a sync on a majority of the voters. A leader resigns if a sync exceeds kv.raft.disk-stall-limit."
          runbook: docs/runbooks/alerts.md#canvassfsyncslow
      - alert: CanvassWriteStalled
        expr: >-
          kv_raft_write_stalled_seconds > 5
        labels:
          severity: critical
        annotations:
          summary: "A write of {{ $labels.instance }} of {{ $labels.job }} has waited for the disk for {{ $value | humanizeDuration }}"
          description: "A leader resigns after kv.raft.disk-stall-limit. Liveness fails after 30 s."
          runbook: docs/runbooks/alerts.md#canvasswritestalled
  - name: canvass-requests
    rules:
      - alert: CanvassRequestsFail
        expr: >-
          sum by (namespace, job, instance) (rate(http_server_requests_seconds_count{outcome="SERVER_ERROR", uri!~"/livez|/readyz|/actuator.*|.*/(health|prometheus)(/.*)?"}[5m])) / sum by (namespace, job, instance) (rate(http_server_requests_seconds_count{uri!~"/livez|/readyz|/actuator.*|.*/(health|prometheus)(/.*)?"}[5m])) > 0.05
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.instance }} of {{ $labels.job }} fail"
          description: "Status 5xx: no leader, overload, low disk space, or an internal error."
          runbook: docs/runbooks/alerts.md#canvassrequestsfail
      - alert: CanvassOverloaded
        expr: >-
          sum by (namespace, job, instance) (rate(kv_raft_proposals_total{outcome="overloaded"}[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} is rejecting writes because it is overloaded"
          description: "Clients get 429 or 503 with Retry-After. The rejected writes were not applied."
          runbook: docs/runbooks/alerts.md#canvassoverloaded
      - alert: CanvassHandshakesSlow
        expr: >-
          (sum by (namespace, job, instance) (increase(kv_http_handshake_wait_seconds_total[5m])) > 30) / sum by (namespace, job, instance) (increase(kv_http_handshakes_total[5m])) > 1
        labels:
          severity: warning
        annotations:
          summary: "New connections to {{ $labels.instance }} of {{ $labels.job }} wait {{ $value | humanizeDuration }} for TLS"
          description: "This is the average wait. Clients connect faster than the node has processor time for handshakes."
          runbook: docs/runbooks/alerts.md#canvasshandshakesslow
      - alert: CanvassCommitSlow
        expr: >-
          histogram_quantile(0.99, sum by (namespace, job, le) (rate(kv_raft_commit_seconds_bucket[5m]))) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Writes of {{ $labels.job }} take {{ $value | humanizeDuration }} to commit"
          description: "This is the 99th percentile of the time from the leader's append until a majority has the entry."
          runbook: docs/runbooks/alerts.md#canvasscommitslow
      - alert: CanvassWatchLagging
        expr: >-
          increase(kv_watch_ends_total{reason="lagging"}[15m]) > 5
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize }} watches of {{ $labels.instance }} of {{ $labels.job }} were closed because they were read too slowly"
          description: "Clients can resume from their last event, but see changes late if this keeps happening."
          runbook: docs/runbooks/alerts.md#canvasswatchlagging
      - alert: CanvassLeasesLate
        expr: >-
          histogram_quantile(0.99, sum by (namespace, job, instance, le) (rate(kv_lease_lateness_seconds_bucket[10m]))) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Leases of {{ $labels.job }} expire {{ $value | humanizeDuration }} late"
          description: "Locks of failed clients are held beyond their TTL."
          runbook: docs/runbooks/alerts.md#canvassleaseslate
      - alert: CanvassLeasesNearLimit
        expr: >-
          kv_lease_count / ignoring (budget) kv_capacity{budget="leases"} > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} uses {{ $value | humanizePercentage }} of its budget for leases"
          description: "At the limit, the cluster rejects new leases, and new keys and locks with a TTL."
          runbook: docs/runbooks/alerts.md#canvassleasesnearlimit
      - alert: CanvassBudgetNearLimit
        expr: >-
          kv_capacity_held_ratio > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} uses {{ $value | humanizePercentage }} of its limit on {{ $labels.budget }}"
          description: "At the limit, the node refuses the principals that hold the most."
          runbook: docs/runbooks/alerts.md#canvassbudgetnearlimit
  - name: canvass-security
    rules:
      - alert: CanvassStrangeMessages
        expr: >-
          increase(kv_raft_refused_messages_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} received invalid peer messages"
          description: "They were refused and changed nothing."
          runbook: docs/runbooks/alerts.md#canvassstrangemessages
      - alert: CanvassPeersRefused
        expr: >-
          sum by (namespace, job, instance, reason) (increase(kv_peer_refusals_total{reason!="no_call"}[10m])) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} refuses peers: {{ $labels.reason }}"
          description: "A non-member or a misconfigured node is connecting to the peer port."
          runbook: docs/runbooks/alerts.md#canvasspeersrefused
      - alert: CanvassCertificateExpires
        expr: >-
          kv_tls_certificate_expiry_days < 14
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The certificate {{ $labels.bundle }} of {{ $labels.instance }} of {{ $labels.job }} expires in {{ $value | humanize }} days"
          description: "Peers and clients will reject the node after the certificate expires."
          runbook: docs/runbooks/alerts.md#canvasscertificateexpires
      - alert: CanvassIssuerKeysStale
        expr: >-
          kv_auth_issuer_keys_age_seconds > 600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} cannot read the keys of {{ $labels.issuer }}"
          description: "The node still trusts keys that the issuer withdraws, and refuses tokens of new keys."
          runbook: docs/runbooks/alerts.md#canvassissuerkeysstale
