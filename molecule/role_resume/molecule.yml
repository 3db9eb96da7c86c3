---
# Resumes runs that were killed during a bootstrap and a join.
platforms:
  - name: etcd1
    groups: [two, etcd]
  - name: etcd2
    groups: [two, etcd]
  - name: etcd3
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
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
