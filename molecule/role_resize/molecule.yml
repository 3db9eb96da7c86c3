---
# One member grows to three and to five, and shrinks again to three and to one, under load.
platforms:
  - name: etcd1
    groups: [one, three, five, etcd]
  - name: etcd2
    groups: [three, five]
  - name: etcd3
    groups: [three, five]
  - name: etcd4
    groups: [five]
  - name: etcd5
    groups: [five]
driver:
  name: docker
  options:
    kind: systemd
provisioner:
  inventory:
    links:
      group_vars: ../shared/role_vars
scenario:
  # No idempotence step: converge grows and shrinks the cluster. role_secure tests idempotence.
  test_sequence: [destroy, create, converge, verify, destroy]
