---
# Renews the certificates of three members from the same CAs without a restart, under TLS write load.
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
      group_vars: ../shared/role_auth_vars
scenario:
  # No idempotence step: verify counts the restarts of each member.
  test_sequence: [destroy, create, converge, verify, destroy]
