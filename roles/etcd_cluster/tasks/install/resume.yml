---
- name: Hold the packages
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/install/hold.yml"
  when: etcd_cluster__observed.system.not_held | length > 0

# Check mode skips the command.
- name: Show the packages that would be held
  quorum.etcd.show:
    text: "Would hold {{ etcd_cluster__observed.system.not_held | join(', ') }} on {{ inventory_hostname }}."
  changed_when: true
  when:
    - ansible_check_mode and etcd_cluster__options.hold_packages
    - etcd_cluster__observed.system.not_held | length > 0

- name: Remove the staging directory
  ansible.builtin.file:
    path: "{{ etcd_cluster__desired.staging_dir }}"
    state: absent
  register: etcd_cluster__unpacked
