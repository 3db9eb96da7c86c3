---
# One run at a time changes a cluster. Of two concurrent runs, only the one that gets the first host continues. A
# read-only run takes no lease, but warns about a run in progress.
- name: Take the lease on the first host
  quorum.etcd.etcd_host_lease:
    # The play's first host may be unreachable, so that its unit was not discovered.
    name: "{{ hostvars[etcd_cluster__group.first_host].etcd_cluster__options.service }}"
    ttl: "{{ etcd_cluster__desired.lease_ttl }}"
    wait_timeout: "{{ etcd_cluster__options.wait_for_run }}"
  register: etcd_cluster__lease
  check_mode: "{{ etcd_cluster__desired.read_only }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__group.first_host }}"

- name: Take the lease on every host
  quorum.etcd.etcd_host_lease:
    name: "{{ etcd_cluster__options.service }}"
    ttl: "{{ etcd_cluster__desired.lease_ttl }}"
    wait_timeout: "{{ etcd_cluster__options.wait_for_run }}"
    last: "{{ etcd_cluster__lease }}"
  register: etcd_cluster__lease
  # A long task renews its lease on one host only.
  any_errors_fatal: true
  when: not etcd_cluster__desired.read_only and not etcd_cluster__observed.unreachable | default(false)
