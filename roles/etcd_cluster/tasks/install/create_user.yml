---
# Accounts that exist stay as they are, whoever made them: a running etcd may use them, and somebody else their home.
- name: Create the group of etcd
  ansible.builtin.group:
    name: "{{ etcd_cluster__options.system_group }}"
    system: true
  when: not etcd_cluster__found.system.group

- name: Create the user of etcd
  ansible.builtin.user:
    name: "{{ etcd_cluster__options.system_user }}"
    group: "{{ etcd_cluster__options.system_group }}"
    system: true
    home: "{{ etcd_cluster__options.data_dir | dirname }}"
    create_home: false
    shell: /usr/sbin/nologin
  when: not etcd_cluster__found.system.user
