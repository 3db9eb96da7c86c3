---
# Host conditions: etcd from distribution packages, members that ran as root, existing accounts, unattended upgrades,
# members stopped during a join or before an address change, and a pending daemon-reload.
platforms:
  - name: etcd1
    groups: [two, three, etcd]
  - name: etcd2
    groups: [two, three, etcd]
  - name: etcd3
    groups: [three, etcd]
driver:
  name: default
  testbed:
    kind: systemd
    has_etcd: false
provisioner:
  inventory:
    links:
      group_vars: group_vars
scenario:
  # No idempotence step: verify counts the starts of each member.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
