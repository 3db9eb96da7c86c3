---
# The package must not start a member with its own settings. A unit of the role with this name replaces the mask.
- name: Mask the unit of the distribution
  ansible.builtin.systemd_service:
    name: etcd.service
    masked: true
  when: etcd_cluster__options.service != 'etcd' or not etcd_cluster__found.service.known

- name: Install the packages with apt
  ansible.builtin.apt:
    name: "{{ etcd_cluster__options.packages }}"
    state: present
    update_cache: true
    cache_valid_time: 3600
    install_recommends: false
    policy_rc_d: 101
    # apt takes a package that it is told to change off hold.
    allow_change_held_packages: "{{ etcd_cluster__options.hold_packages }}"
    allow_downgrade: "{{ etcd_cluster__goes_down | default(false) }}"
  when: ansible_facts.pkg_mgr == 'apt'

- name: Hold the packages
  ansible.builtin.include_tasks: install/hold_packages.yml
  when: ansible_facts.pkg_mgr == 'apt' and etcd_cluster__options.hold_packages

- name: Install the packages
  ansible.builtin.package:
    name: "{{ etcd_cluster__options.packages }}"
    state: present
  when: ansible_facts.pkg_mgr != 'apt'
