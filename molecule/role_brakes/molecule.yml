---
# A deployment without the disk of one member, or of all members, is refused and changes nothing.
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
  # No idempotence step: verify counts the starts of each member.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
