---
# Rotates the CAs of three members under TLS write load. A run is killed in every stage.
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
      group_vars: ../shared/role_tls_vars
scenario:
  # No idempotence step: verify counts the restarts of each member.
  test_sequence: [destroy, create, converge, verify, destroy]
