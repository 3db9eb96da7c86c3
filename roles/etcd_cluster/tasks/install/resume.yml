---
- name: Hold the packages
  ansible.builtin.dpkg_selections:
    name: "{{ etcd_cluster__item }}"
    selection: hold
  loop: "{{ etcd_cluster__observed.system.not_held }}"
  loop_control:
    loop_var: etcd_cluster__item
  when: etcd_cluster__options.hold_packages

- name: Remove the staging directory
  ansible.builtin.file:
    path: "{{ etcd_cluster__desired.staging_dir }}"
    state: absent
  register: etcd_cluster__unpacked
