---
- name: Stop the member
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/stop.yml"

- name: Record that the host must join again
  quorum.etcd.etcd_host_files:
    files: ["{{ etcd_cluster__desired.unfinished_marker }}"]
  when: not etcd_cluster__desired.is_foreign

- name: Delete the data
  ansible.builtin.file:
    path: "{{ etcd_cluster__item }}"
    state: absent
  loop: "{{ etcd_cluster__desired.data_paths }}"
  loop_control:
    loop_var: etcd_cluster__item
  register: etcd_cluster__wiped
