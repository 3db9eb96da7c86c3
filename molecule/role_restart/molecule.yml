---
# Reconfigures and restarts a cluster of even size (four) under load. Concurrent runs are refused.
platforms:
  - name: etcd1
    groups: [etcd]
  - name: etcd2
    groups: [etcd]
  - name: etcd3
    groups: [etcd]
  - name: etcd4
    groups: [etcd]
driver:
  name: default
  testbed:
    kind: systemd
provisioner:
  inventory:
    links:
      group_vars: ../shared/role_vars
scenario:
  # No idempotence step: verify counts the restarts of each member.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
