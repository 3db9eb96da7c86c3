---
# One host's firewall drops packets, one rejects them, and one host has no firewall. The role reports the blocked ports,
# and then opens them.
platforms:
  - name: etcd1
    groups: [etcd]
  - name: etcd2
    groups: [etcd, ufw]
  - name: etcd3
    groups: [etcd, firewalld]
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
