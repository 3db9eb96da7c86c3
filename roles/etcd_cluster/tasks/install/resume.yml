---
- name: Hold the packages
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/install/hold.yml"
  when: etcd_cluster__observed.system.not_held | length > 0

- name: Remove the staging directory
  ansible.builtin.file:
    path: "{{ etcd_cluster__desired.staging_dir }}"
    state: absent
  register: etcd_cluster__unpacked
