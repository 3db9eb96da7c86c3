# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Alert rules for Prometheus, for etcd 3.4 to 3.7. They expect the job `etcd`, and on its targets the labels `cluster`
# and `member`, as the playbook quorum.etcd.monitor writes them. See docs/guides/monitoring.md.
groups:
  - name: etcd-quorum
    rules:
      # After a restart, a learner of 3.4 and 3.5 tells that it is none (etcd issue 17175), and counts as a voter here.
      - record: cluster:etcd_voters:count
        # One that is down tells nothing: what it told last holds, for as long as Prometheus keeps it by default.
        expr: count by (cluster) (up{job="etcd"} unless last_over_time(etcd_server_is_learner{job="etcd"}[15d]) == 1)
      # Voters that answer and follow a leader.
      - record: cluster:etcd_healthy_voters:count
        expr: >-
          count by (cluster) (etcd_server_has_leader{job="etcd"} == 1 unless etcd_server_is_learner{job="etcd"} == 1)
          or cluster:etcd_voters:count * 0
      # How many more voters may fail before nothing can be written. Below 0 nothing can.
      - record: cluster:etcd_fault_tolerance:count
        expr: cluster:etcd_healthy_voters:count - floor(cluster:etcd_voters:count / 2) - 1

      - alert: EtcdQuorumLost
        expr: cluster:etcd_fault_tolerance:count < 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "etcd {{ $labels.cluster }}: nothing can be written"
          description: >-
            Fewer voters are healthy than the quorum needs. Start the others again; if they are gone for good, run
            quorum.etcd.recover.
      # Clusters of one and two voters are always at risk.
      - alert: EtcdQuorumAtRisk
        expr: cluster:etcd_fault_tolerance:count == 0 and cluster:etcd_voters:count > 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "etcd {{ $labels.cluster }}: one more failure stops all writes"
          description: >-
            Bring the voter back that is down. If its host is lost, run quorum.etcd.replace.
      - alert: EtcdMemberDown
        expr: up{job="etcd"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: {{ $labels.member }} does not answer"
          description: >-
            Prometheus gets no metrics from {{ $labels.instance }}. Run quorum.etcd.status to see what the other members
            say of it.
      - alert: EtcdMemberWithoutLeader
        expr: etcd_server_has_leader{job="etcd"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: {{ $labels.member }} follows no leader"
          description: >-
            It answers, and does not hear the other members. Check the network between the peers, and their
            certificates.
      - alert: EtcdLeaderChangesOften
        expr: max by (cluster) (increase(etcd_server_leader_changes_seen_total{job="etcd"}[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the leader changed {{ $value | humanize }} times in 15 minutes"
          description: >-
            At each change, writes wait. Disks or networks that are too slow for the election time-out are the usual
            cause.
      - alert: EtcdLearnerWaits
        expr: etcd_server_is_learner{job="etcd"} == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: {{ $labels.member }} has been a learner for an hour"
          description: >-
            A learner does not count for the quorum. Run quorum.etcd.deploy, which promotes it, or says why it cannot.

  - name: etcd-database
    rules:
      - alert: EtcdDatabaseAlmostFull
        expr: etcd_mvcc_db_total_size_in_bytes{job="etcd"} / etcd_server_quota_backend_bytes{job="etcd"} > 0.9
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the database of {{ $labels.member }} is almost full"
          description: >-
            {{ $value | humanizePercentage }} of its quota are used. At 100% the cluster accepts no more writes. Run
            quorum.etcd.maintain, which makes room, or raise quota-backend-bytes.
      - alert: EtcdDatabaseFragmented
        expr: >-
          etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd"} / etcd_mvcc_db_total_size_in_bytes{job="etcd"} < 0.5
          and etcd_mvcc_db_total_size_in_bytes{job="etcd"} > 104857600
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the database of {{ $labels.member }} is mostly free space"
          description: >-
            Only {{ $value | humanizePercentage }} of it are in use. Run quorum.etcd.maintain, which defragments one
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
            One write in a hundred takes longer than {{ $value | humanizeDuration }}, and etcd wants less than 10 ms.
            Give its log a disk of its own (etcd_cluster_wal_dir).
      - alert: EtcdPeerSlow
        expr: >-
          histogram_quantile(0.99, sum by (cluster, member, To, le)
          (rate(etcd_network_peer_round_trip_time_seconds_bucket{job="etcd"}[5m]))) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "etcd {{ $labels.cluster }}: the network between {{ $labels.member }} and {{ $labels.To }} is slow"
          description: >-
            One round trip in a hundred takes longer than {{ $value | humanizeDuration }}. If the members are far apart,
            set etcd_cluster_preset to wan.
