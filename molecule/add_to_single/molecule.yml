# A cluster of one gets a second member; writes never stop.
platforms:
  - name: etcd1
    groups: [etcd]
  - name: etcd2
    groups: [etcd]
driver:
  name: default
  testbed:
    cluster:
      size: 1
    writer: true
