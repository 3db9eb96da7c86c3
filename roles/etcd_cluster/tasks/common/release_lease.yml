---
- name: Release the lease of this run
  quorum.etcd.etcd_host_lease:
    name: "{{ etcd_cluster__options.service }}"
    state: absent
  register: etcd_cluster__lease
  when: not etcd_cluster__only_shows and not etcd_cluster__is_unreachable

# After a failed task with run_once, Ansible carries out an `always` on one host only.
- name: Release it on the hosts that do not come here after a failure
  quorum.etcd.etcd_host_lease:
    name: "{{ etcd_cluster__options.service }}"
    state: absent
  loop: "{{ etcd_cluster__leased_hosts }}"
  loop_control:
    loop_var: etcd_cluster__one
  run_once: true
  delegate_to: "{{ etcd_cluster__one }}"
  ignore_unreachable: true
  when: not etcd_cluster__only_shows
