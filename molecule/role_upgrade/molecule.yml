---
# Upgrades three members from etcd 3.4 to 3.5 under load. A wrong archive is refused. The upgrade is killed and
# completed.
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
    version: "3.5"
    releases: [3.4.23, "3.5"]
provisioner:
  inventory:
    links:
      group_vars: ../shared/role_archive_vars
scenario:
  # No idempotence step: verify counts the restarts of each member.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
