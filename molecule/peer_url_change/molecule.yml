# Peer URLs go from http to https, one member at a time.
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
    cluster:
      size: 3
    writer: true
