---
# Under load: replaces a dead host, rebuilds a member that lost its disk, and rebuilds a healthy member. Then moves the
# cluster to other hosts, one of which has the stale data of a removed member.
platforms:
  - name: etcd1
    groups: [first, second]
  - name: etcd2
    groups: [first, second]
  - name: etcd3
    groups: [first, etcd]
  - name: etcd4
    groups: [second]
  - name: etcd5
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
  # No idempotence step: converge replaces the initial members.
  test_sequence: [destroy, create, converge, verify, destroy]
