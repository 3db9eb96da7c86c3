# On hosts without Python packages, the gateway transport works and grpc reports its missing dependency.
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
      size: 1
