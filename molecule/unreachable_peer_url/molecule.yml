# A host joins with its client port as peer URL. Its promotion is refused, and it joins again with the right URL.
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
