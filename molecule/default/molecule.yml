# One member grows to three, three tasks per join.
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
    stock: true
    cluster:
      size: 1
