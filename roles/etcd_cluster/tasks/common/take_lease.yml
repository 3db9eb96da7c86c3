---
# One run at a time changes a cluster. Of two runs at once, one gets the first host, and only that one goes on. Check
# mode takes nothing; it warns of a run in progress.
- name: Take the lease of the cluster on the first host
  quorum.etcd.etcd_host_lease:
    name: "{{ etcd_cluster__options.service }}"
    ttl: "{{ etcd_cluster__lease_ttl }}"
    wait_timeout: "{{ etcd_cluster__options.wait_for_run }}"
  register: etcd_cluster__lease
  check_mode: "{{ etcd_cluster__only_shows }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__reached | map(attribute='inventory_hostname') | first | default(inventory_hostname) }}"

- name: Take it on every host
  quorum.etcd.etcd_host_lease:
    name: "{{ etcd_cluster__options.service }}"
    ttl: "{{ etcd_cluster__lease_ttl }}"
    wait_timeout: "{{ etcd_cluster__options.wait_for_run }}"
    last: "{{ etcd_cluster__lease }}"
  register: etcd_cluster__lease
  # A long task renews its lease on one host only.
  any_errors_fatal: true
  when: not etcd_cluster__only_shows and not etcd_cluster__is_unreachable
