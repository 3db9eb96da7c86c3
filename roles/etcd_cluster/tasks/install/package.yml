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

# It fails if there is no hold.
- name: Release the hold
  ansible.builtin.command:
    argv: "{{ etcd_cluster__desired.release_command }}"
  changed_when: true
  failed_when: false
  when: etcd_cluster__desired.release_command | length > 0 and etcd_cluster__observed.version is not none

- name: Install the packages
  ansible.builtin.package:
    name: "{{ etcd_cluster__options.packages }}"
    state: present
  when: ansible_facts.pkg_mgr != 'apt'

# apt releases the hold on a package that it changes.
- name: Hold the packages
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/install/hold.yml"
