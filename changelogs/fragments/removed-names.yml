---
minor_changes:
  - etcd_cluster role - ``ansible-doc`` lists the common variables once, under the entry point ``main``.
  - etcd_cluster role - ``rotate_certificates`` refuses a misspelled variable that decides which CAs remain trusted.
