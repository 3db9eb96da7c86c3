# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Alert rules for Prometheus, for etcd 3.4 to 3.7. They expect the job `etcd`, and on its targets the labels `cluster`
# and `member`, as the playbook quorum.etcd.monitor writes them. See docs/guides/monitoring.md.
groups:
  - name: etcd-quorum
    rules:
      # On 3.4 and 3.5, a restarted learner reports itself as a voting member and is counted here:
      # https://github.com/etcd-io/etcd/issues/17175
      - record: cluster:etcd_voters:count
        # For a member that is down, use its last sample within Prometheus's default retention.
        expr: count by (cluster) (up{job="etcd"} unless last_over_time(etcd_server_is_learner{job="etcd"}[15d]) == 1)
      # Voting members that respond and have a leader.
      - record: cluster:etcd_healthy_voters:count
        expr: >-
          count by (cluster) (etcd_server_has_leader{job="etcd"} == 1 unless etcd_server_is_learner{job="etcd"} == 1)
          or cluster:etcd_voters:count * 0
      # Further failures that the cluster tolerates. Negative when quorum is lost.
      - record: cluster:etcd_fault_tolerance:count
        expr: cluster:etcd_healthy_voters:count - floor(cluster:etcd_voters:count / 2) - 1

      - alert: EtcdQuorumLost
        expr: cluster:etcd_fault_tolerance:count < 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "etcd {{ $labels.cluster }}: quorum is lost"
          description: >-
            Too few voting members are healthy, so writes fail. Start the stopped members. If they are permanently lost,
            run quorum.etcd.recover.
      # Clusters of one and two voters are always at risk.
      - alert: EtcdQuorumAtRisk
        expr: cluster:etcd_fault_tolerance:count == 0 and cluster:etcd_voters:count > 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "etcd {{ $labels.cluster }}: one more failure stops all writes"
          description: >-
            Start the voting member that is down. If its host is lost, run quorum.etcd.replace.
      - alert: EtcdMemberDown
        expr: up{job="etcd"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: {{ $labels.member }} does not respond"
          description: >-
            Prometheus cannot scrape {{ $labels.instance }}. Run quorum.etcd.status to check the member's health.
      - alert: EtcdMemberWithoutLeader
        expr: etcd_server_has_leader{job="etcd"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: {{ $labels.member }} has no leader"
          description: >-
            The member responds but cannot reach a leader. Check the peer network and certificates.
      - alert: EtcdLeaderChangesOften
        expr: max by (cluster) (increase(etcd_server_leader_changes_seen_total{job="etcd"}[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the leader changed {{ $value | humanize }} times in 15 minutes"
          description: >-
            Writes pause during each election. Check whether disk or network latency exceeds the election timeout.
      - alert: EtcdLearnerWaits
        expr: etcd_server_is_learner{job="etcd"} == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: {{ $labels.member }} has been a learner for an hour"
          description: >-
            A learner does not count towards quorum. Run quorum.etcd.deploy to promote it or report the cause.

  - name: etcd-database
    rules:
      - alert: EtcdDatabaseAlmostFull
        expr: etcd_mvcc_db_total_size_in_bytes{job="etcd"} / etcd_server_quota_backend_bytes{job="etcd"} > 0.9
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the database of {{ $labels.member }} is almost full"
          description: >-
            {{ $value | humanizePercentage }} of its quota is used. At 100% the cluster rejects writes. Run
            quorum.etcd.maintain to free space, or raise quota-backend-bytes in etcd_cluster_settings.
      - alert: EtcdDatabaseFragmented
        expr: >-
          etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd"} / etcd_mvcc_db_total_size_in_bytes{job="etcd"} < 0.5
          and etcd_mvcc_db_total_size_in_bytes{job="etcd"} > 104857600
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the database of {{ $labels.member }} is mostly free space"
          description: >-
            Only {{ $value | humanizePercentage }} of it is in use. Run quorum.etcd.maintain, which defragments one
            member at a time.

  - name: etcd-latency
    rules:
      - alert: EtcdDiskSlow
        expr: >-
          histogram_quantile(0.99, sum by (cluster, member, le)
          (rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd"}[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the disk of {{ $labels.member }} is slow"
          description: >-
            The p99 WAL fsync time is {{ $value | humanizeDuration }}; etcd recommends less than 10 ms.
            Move the WAL to a dedicated disk (etcd_cluster_wal_dir).
      - alert: EtcdPeerSlow
        expr: >-
          histogram_quantile(0.99, sum by (cluster, member, To, le)
          (rate(etcd_network_peer_round_trip_time_seconds_bucket{job="etcd"}[5m]))) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the network between {{ $labels.member }} and {{ $labels.To }} is slow"
          description: >-
            The p99 round-trip time is {{ $value | humanizeDuration }}. If the members are far apart,
            set heartbeat-interval in etcd_cluster_settings to at least that many milliseconds, and election-timeout
            to ten times as many.

  # These metrics come from node_exporter, if etcd_cluster_textfile_dir is set.
  - name: etcd-hosts
    rules:
      - alert: EtcdCertificateExpiresSoon
        expr: >-
          quorum_etcd_certificate_expiry_timestamp_seconds{kind="leaf"} - time() < ignoring (path, kind) group_left
          quorum_etcd_certificate_renewal_seconds
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: {{ $labels.path }} on {{ $labels.member }} is due for renewal"
          description: >-
            It expires in {{ $value | humanizeDuration }}. Run quorum.etcd.deploy, or renew it with the tool that
            maintains it.
      - alert: EtcdCAExpiresSoon
        expr: >-
          quorum_etcd_certificate_expiry_timestamp_seconds{kind="ca"} - time() < ignoring (path, kind) group_left
          quorum_etcd_certificate_renewal_seconds
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: a CA in {{ $labels.path }} on {{ $labels.member }} expires soon"
          description: >-
            It expires in {{ $value | humanizeDuration }}. Run quorum.etcd.rotate_certificates with
            etcd_cluster_rotate_ca, or replace it with the tool that maintains it.
      - alert: EtcdCertificateExpiryImminent
        expr: >-
          quorum_etcd_certificate_expiry_timestamp_seconds - time() < ignoring (path, kind) group_left
          quorum_etcd_certificate_renewal_seconds / 4
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "etcd {{ $labels.cluster }}: {{ $labels.path }} on {{ $labels.member }} must be renewed now"
          description: >-
            It is about to expire, has expired, or cannot be read. New connections then fail. Run quorum.etcd.check for
            the next step.
      - alert: EtcdAlarmActive
        expr: max by (cluster, alarm) (quorum_etcd_alarm) == 1
        labels: {severity: critical}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the {{ $labels.alarm }} alarm is active"
          description: >-
            The cluster rejects writes. Run quorum.etcd.maintain.
      - alert: EtcdDatabaseDamaged
        expr: max by (cluster) (quorum_etcd_damaged_members) > 0
        labels: {severity: critical}
        annotations:
          summary: "etcd {{ $labels.cluster }}: a backup has found a damaged database"
          description: >-
            Run quorum.etcd.check, which names the member to replace.
      - alert: EtcdBackupFailed
        expr: quorum_etcd_task_failed{task!="maintain"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the last {{ $labels.task }} task on {{ $labels.member }} failed"
          description: >-
            Run quorum.etcd.check for the cause.
      - alert: EtcdArchiveIncomplete
        expr: quorum_etcd_archive_behind + quorum_etcd_archive_gap > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the WAL archive on {{ $labels.member }} is behind or has a gap"
          description: >-
            A restore from this host's files would lose recent writes. Run quorum.etcd.check for the cause.
      - alert: EtcdMaintenanceFailed
        expr: quorum_etcd_task_failed{task="maintain"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the last maintenance on {{ $labels.member }} failed"
          description: >-
            Run quorum.etcd.check for the cause.
      - alert: EtcdTaskOverdue
        expr: quorum_etcd_task_overdue == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the {{ $labels.task }} task on {{ $labels.member }} is overdue"
          description: >-
            Its timer is inactive, or its runs are skipped or do not finish. Run quorum.etcd.check.
      - alert: EtcdAlarmsUnknown
        expr: max by (cluster) (quorum_etcd_alarms_known) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: no host can query the cluster"
          description: >-
            If the cluster is up, check the log of the hosts' metrics service for a certificate or password error.
      - alert: EtcdHostMetricsStale
        expr: time() - quorum_etcd_export_timestamp_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the metrics of {{ $labels.member }} are outdated"
          description: >-
            The other alerts of this group depend on them. Check {{ $labels.unit }}-metrics.timer and its service.
