---
dependencies:
  - role: setup_etcd
