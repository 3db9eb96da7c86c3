---
# Two of three members fail under load: one loses its host, the other its disk. The survivor is recovered to a
# three-member cluster, although one run is killed and another host is unreachable. Finally, the failed host returns
# with its old data. Uses TLS and authentication.
platforms:
  - name: etcd1
    groups: [first, etcd]
  - name: etcd2
    groups: [first]
  - name: etcd3
    groups: [first, etcd]
  - name: etcd4
    groups: [etcd]
driver:
  name: docker
  options:
    kind: systemd
provisioner:
  inventory:
    links:
      group_vars: ../shared/role_auth_vars
scenario:
  # No idempotence step: converge replaces the initial members.
  test_sequence: [destroy, create, converge, verify, destroy]
