# A matrix of membership changes on four hosts, each planned by etcd_cluster_info and applied by etcd_member.
platforms:
  - name: etcd1
    groups: [etcd]
  - name: etcd2
    groups: [former]
  - name: etcd3
    groups: [former]
  - name: etcd4
    groups: [etcd]
driver:
  name: default
  testbed:
    cluster:
      size: 1
scenario:
  # No idempotence step: converge recreates the cluster. Instead, it verifies that the plan is empty after each change.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, cleanup, destroy]
