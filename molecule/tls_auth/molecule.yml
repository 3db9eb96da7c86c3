# TLS everywhere with client certificates, and RBAC on: one member grows to three.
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
      tls: true
      auth: true
