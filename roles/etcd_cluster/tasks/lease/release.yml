---
# After a run_once task has failed, Ansible runs `always` on one host only. That host cleans up for the others.
- name: Discard or roll back unfinished changes
  quorum.etcd.member_change:
    state: absent
    record: "{{ hostvars[etcd_cluster__item].etcd_cluster__change.record }}"
    service: "{{ hostvars[etcd_cluster__item].etcd_cluster__change.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    wait_timeout: "{{ [etcd_cluster__options.wait_timeout, 30] | min }}"
  loop: "{{ etcd_cluster__cleanup.changes }}"
  loop_control:
    loop_var: etcd_cluster__item
  run_once: true
  delegate_to: "{{ etcd_cluster__item }}"
  # The lease must be released in any case, and the next run tries again.
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true

- name: Release the lease
  quorum.etcd.etcd_host_lease:
    name: "{{ etcd_cluster__options.service }}"
    state: absent
  register: etcd_cluster__lease
  when: not etcd_cluster__desired.read_only and not etcd_cluster__observed.unreachable | default(false)

- name: Release the lease on failed hosts
  quorum.etcd.etcd_host_lease:
    name: "{{ hostvars[etcd_cluster__item].etcd_cluster__options.service }}"
    state: absent
  loop: "{{ etcd_cluster__cleanup.leases }}"
  loop_control:
    loop_var: etcd_cluster__item
  run_once: true
  delegate_to: "{{ etcd_cluster__item }}"
  ignore_unreachable: true

# Also after a failure. Last, so that a unit that does not start cannot keep the lease held.
- name: Start the units that depend on etcd
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/dependents.yml"
