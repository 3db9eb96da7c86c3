---
# Takes a cluster through the versions in QUORUM_ETCD_HOPS (3.6-3.7) under load, and kills a run after every task
# that may change something. Each version change takes two minutes. Run it with `make kills` or by name.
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
    version: "3.7"
provisioner:
  env:
    QUORUM_ETCD_HOPS: ${QUORUM_ETCD_HOPS:-3.6-3.7}
  inventory:
    links:
      group_vars: ../shared/role_archive_vars
scenario:
  # No idempotence step: verify counts the restarts of each member.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
