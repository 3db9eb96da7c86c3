---
# Deploys three members with authentication and TLS from a private CA, and verifies idempotence. Then all certificates
# expire, so that no member becomes ready, and another run recovers the cluster.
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
      group_vars: ../shared/role_auth_vars
