---
# What an installation that was killed has not done.
- name: Hold the packages of the distribution
  ansible.builtin.include_tasks: install/hold_packages.yml
  when: etcd_cluster__options.hold_packages and etcd_cluster__found.system.not_held | length > 0

- name: Clean up after a killed run
  ansible.builtin.file:
    path: "{{ etcd_cluster__archive_dir }}"
    state: absent
  when: etcd_cluster__staged_release_files | map('extract', etcd_cluster__found.files) | select | length > 0
