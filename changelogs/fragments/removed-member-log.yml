---
bugfixes:
  - etcd_cluster role - a removed member of etcd 3.4 that is started again is diagnosed as ``member_removed``.
