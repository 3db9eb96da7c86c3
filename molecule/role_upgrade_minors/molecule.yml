---
# Upgrades a cluster without Raft snapshots from etcd 3.5 through 3.6 to 3.7 under load. Its WAL still has entries from
# 3.5, which can make 3.7 panic. On the hosts of role_upgrade it also has entries from 3.4, which make 3.6 panic. The
# members therefore take snapshots first. Runs are killed and resumed between two snapshots, and at random points of the
# upgrade to 3.6.
platforms:
  - name: etcd1
    groups: [etcd]
  - name: etcd2
    groups: [etcd]
  - name: etcd3
    groups: [etcd]
driver:
  name: default
  testbed:
    kind: systemd
    version: "3.7"
    releases: ["3.5", "3.6", "3.7"]
provisioner:
  inventory:
    links:
      group_vars: ../shared/role_archive_vars
scenario:
  # No idempotence step: verify counts the restarts of each member.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
