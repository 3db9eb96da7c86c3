---
# Under load, one member grows to five and shrinks to three. Then the cluster moves to a single other host.
platforms:
  - name: etcd1
    groups: [one, three, five]
  - name: etcd2
    groups: [three, five]
  - name: etcd3
    groups: [three, five]
  - name: etcd4
    groups: [five, etcd]
  - name: etcd5
    groups: [five]
driver:
  name: default
  testbed:
    kind: systemd
provisioner:
  inventory:
    links:
      group_vars: ../shared/role_vars
scenario:
  # No idempotence step: converge grows and shrinks the cluster. role_secure tests idempotence.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
