# The only member of a cluster cannot be removed.
platforms:
  - name: etcd1
    groups: [etcd]
driver:
  name: default
  testbed:
    cluster:
      size: 1
