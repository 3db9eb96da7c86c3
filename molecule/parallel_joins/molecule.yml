# Three hosts join a single-member cluster concurrently, with three forks.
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
      size: 1
provisioner:
  config_options:
    defaults:
      forks: 3
