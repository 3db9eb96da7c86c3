# Resumes a join that was interrupted before etcd started.
platforms:
  - name: etcd1
    groups: [etcd]
  - name: etcd2
    groups: [etcd]
  - name: etcd3
    groups: [etcd]
  - name: etcd4
    groups: [etcd]
driver:
  name: default
  testbed:
    cluster:
      size: 3
