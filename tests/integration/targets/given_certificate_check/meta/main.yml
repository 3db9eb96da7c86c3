---
dependencies:
  - role: setup_etcd
    vars:
      setup_etcd_options: [--size, "1", --tls]
