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
  name: default
  testbed:
    cluster:
      size: 3
      dead: 1
