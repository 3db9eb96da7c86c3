# Two of three members fail under load, and the recovery is killed after every task that may change something. This
# scenario runs only when selected by name.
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
provisioner:
  inventory:
    links:
      group_vars: ../shared/role_vars
scenario:
  # No idempotence step: converge replaces the initial members.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
