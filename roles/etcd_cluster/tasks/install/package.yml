---
- name: Detect the package manager
  ansible.builtin.setup:
    gather_subset: ['!all', '!min', pkg_mgr]
  when: ansible_facts.pkg_mgr is not defined

# The package must not start a member with its own settings. The role's unit replaces the mask if it has this name.
- name: Mask the distribution's unit
  ansible.builtin.systemd_service:
    name: etcd.service
    masked: true
  when: etcd_cluster__options.service != 'etcd' or not etcd_cluster__observed.service.known

- name: Install the packages with apt
  ansible.builtin.apt:
    name: "{{ etcd_cluster__options.packages }}"
    state: present
    install_recommends: false
    allow_change_held_packages: "{{ etcd_cluster__options.hold_packages }}"
    allow_downgrade: "{{ etcd_cluster__desired.entry_point == 'downgrade' }}"
    update_cache: true
    cache_valid_time: 3600
    policy_rc_d: 101
  when: ansible_facts.pkg_mgr == 'apt'

- name: Install the packages
  ansible.builtin.package:
    name: "{{ etcd_cluster__options.packages }}"
    state: present
  when: ansible_facts.pkg_mgr != 'apt'

# Unattended upgrades would restart all members at once. apt releases the hold on a package that it changes.
- name: Find the packages that are not on hold
  quorum.etcd.etcd_host_info:
    name: "{{ etcd_cluster__options.member_name }}"
    peer_urls: "{{ etcd_cluster__options.peer_urls }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    packages: "{{ etcd_cluster__options.packages }}"
  register: etcd_cluster__result
  when: ansible_facts.pkg_mgr == 'apt' and etcd_cluster__options.hold_packages

- name: Hold the packages
  ansible.builtin.dpkg_selections:
    name: "{{ etcd_cluster__item }}"
    selection: hold
  loop: "{{ etcd_cluster__result.system.not_held | default([]) }}"
  loop_control:
    loop_var: etcd_cluster__item
