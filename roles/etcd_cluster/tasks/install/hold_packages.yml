---
# An upgrade of the distribution runs on all hosts in the same night, and would restart all members at once.
- name: Gather which packages are not on hold
  quorum.etcd.etcd_host_info:
    name: "{{ etcd_cluster__options.member_name }}"
    peer_urls: "{{ etcd_cluster__options.peer_urls }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    packages: "{{ etcd_cluster__options.packages }}"
  register: etcd_cluster__installed

- name: Hold the packages
  ansible.builtin.dpkg_selections:
    name: "{{ etcd_cluster__one }}"
    selection: hold
  loop: "{{ etcd_cluster__installed.system.not_held }}"
  loop_control:
    loop_var: etcd_cluster__one
