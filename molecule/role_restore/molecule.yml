---
# Restores a snapshot on fresh hosts in interrupted runs, after all hosts are lost. Unsafe restores are refused.
platforms:
  - name: etcd1
    groups: [etcd]
  - name: etcd2
    groups: [etcd]
  - name: etcd3
    groups: [etcd]
driver:
  name: docker
  options:
    kind: systemd
provisioner:
  inventory:
    links:
      group_vars: ../shared/role_vars
scenario:
  test_sequence: [destroy, create, converge, verify, destroy]
