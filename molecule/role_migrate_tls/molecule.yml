---
# Migrates peer and client traffic of three members to TLS in place, under load. Clients use plaintext first, then TLS.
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
    # Older versions may reject plaintext clients while serving both protocols, so the playbook refuses them.
    since: 3.5.8
provisioner:
  inventory:
    links:
      group_vars: ../shared/role_tls_vars
scenario:
  # No idempotence step: verify counts the restarts of each member.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
