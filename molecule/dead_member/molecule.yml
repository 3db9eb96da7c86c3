# One of three members is dead. Adding a fourth is refused until the dead member is removed.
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
    stock: true
    cluster:
      size: 3
      dead: 1
