---
# A run that was slower than its lease lasts, and that another run has followed, stops here. Hosts are not asked again
# right after they were.
- name: Renew the lease of this run
  quorum.etcd.etcd_host_lease:
    name: "{{ etcd_cluster__options.service }}"
    state: renewed
    ttl: "{{ etcd_cluster__lease_ttl }}"
    last: "{{ etcd_cluster__lease | default({}) }}"
  register: etcd_cluster__lease
