---
# Tests the unit's full sandbox, which a default container lacks the privileges for, with separate data and WAL disks.
# WALs move to another disk under load, and a run that would lose one is refused.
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
    # systemd needs this for mount namespaces and system call filters.
    capabilities: [SYS_ADMIN]
provisioner:
  inventory:
    links:
      group_vars: ../shared/role_vars
scenario:
  # No idempotence step: verify counts the starts of each member.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
