---
# A cluster with TLS is deployed, a dead host is replaced under load, and a backup is restored after all data is lost.
platforms:
  - name: etcd1
    groups: [initial, etcd]
  - name: etcd2
    groups: [initial, etcd]
  - name: etcd3
    groups: [initial]
  - name: etcd4
    groups: [etcd]
driver:
  name: default
  testbed:
    stock: true
    kind: systemd
provisioner:
  config_options:
    defaults:
      # The verifier reads the warnings from it.
      log_path: ${MOLECULE_EPHEMERAL_DIRECTORY}/ansible.log
  inventory:
    links:
      group_vars: ../shared/role_tls_vars
scenario:
  # No idempotence step: converge destroys a member.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
