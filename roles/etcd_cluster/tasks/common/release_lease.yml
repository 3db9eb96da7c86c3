---
# From one host: after a failed task with run_once, the others do not run `always`.
- name: Discard or roll back what a failure has left of the change
  quorum.etcd.member_change:
    state: absent
    record: "{{ hostvars[etcd_cluster__one].etcd_cluster__change.record }}"
    service: "{{ hostvars[etcd_cluster__one].etcd_cluster__change.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    wait_timeout: "{{ [etcd_cluster__options.wait_timeout, 30] | min }}"
  loop: "{{ etcd_cluster__changing_hosts }}"
  loop_control:
    loop_var: etcd_cluster__one
  run_once: true
  delegate_to: "{{ etcd_cluster__one }}"
  # The lease must be released in any case, and the next run tries again.
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true
  when: not etcd_cluster__only_shows and not etcd_cluster__lost_lease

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
