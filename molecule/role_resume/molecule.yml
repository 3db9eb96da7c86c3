---
# Resumes runs that were killed during a bootstrap and a join. Refuses to merge hosts from different clusters.
platforms:
  - name: etcd1
    groups: [two, three, mixed, etcd]
  - name: etcd2
    groups: [two, three, etcd]
  - name: etcd3
    groups: [three, etcd]
  - name: etcd4
    groups: [other, mixed]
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
