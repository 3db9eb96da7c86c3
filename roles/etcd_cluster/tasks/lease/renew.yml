---
# Stops a run whose lease another run has taken. With a condition, include this file instead of importing it: a skipped
# task would overwrite the registered lease.
- name: Renew the lease
  quorum.etcd.etcd_host_lease:
    name: "{{ etcd_cluster__options.service }}"
    state: renewed
    ttl: "{{ etcd_cluster__desired.lease_ttl }}"
    last: "{{ etcd_cluster__lease | default({}) }}"
  register: etcd_cluster__lease
