# A dead host is replaced at a new address. Then a host that lost its disk rejoins at its old address.
platforms:
  - name: etcd1
    groups: [etcd]
  - name: etcd2
    groups: [etcd]
  - name: etcd3
    groups: [former]
  - name: etcd4
    groups: [etcd]
driver:
  name: docker
  options:
    cluster:
      size: 3
      dead: 1
scenario:
  test_sequence: [destroy, create, converge, idempotence, side_effect, verify, destroy]
