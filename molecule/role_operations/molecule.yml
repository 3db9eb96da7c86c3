---
# One cluster with TLS and authentication is recovered, restored and repaired, and gets new certificates and new CAs.
# Each stage is verified before the next one. Links give this scenario a name for each operation.
platforms:
  - name: etcd1
    groups: [first, etcd]
  - name: etcd2
    groups: [first]
  - name: etcd3
    groups: [first, etcd]
  - name: etcd4
    groups: [etcd]
driver:
  name: default
  testbed:
    kind: systemd
provisioner:
  playbooks:
    # Molecule skips every side effect, also one with an argument, unless this playbook exists.
    side_effect: restore.yml
  inventory:
    links:
      group_vars: ../shared/role_auth_vars
      host_vars: host_vars
scenario:
  # No idempotence step: converge replaces the initial members.
  test_sequence:
    - destroy
    - create
    - prepare
    - converge
    - verify recovered
    - side_effect restore.yml
    - verify restored
    - side_effect replace_and_renew.yml
    - verify renewed
    - side_effect rotate_ca.yml
    - verify
    - cleanup
    - destroy
