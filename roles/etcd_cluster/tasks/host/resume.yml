---
- name: Finish or roll back an interrupted change
  quorum.etcd.member_change:
    state: absent
    record: "{{ etcd_cluster__desired.change_record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"

- name: Inspect the host again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect.yml"
