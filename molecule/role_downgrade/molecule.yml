---
# Downgrades three members from etcd 3.7 to 3.6 under load. The downgrade is killed twice, cancelled halfway,
# completed, and repeated without changes.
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
    version: "3.6"
    releases: ["3.7", "3.6", "3.5"]
provisioner:
  inventory:
    links:
      group_vars: ../shared/role_archive_vars
scenario:
  # No idempotence step: verify counts the restarts of each member.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
