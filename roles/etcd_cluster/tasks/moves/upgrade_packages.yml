---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Install the packages before restarting {{ etcd_cluster__move.name }}
  ansible.builtin.include_tasks: version/install_packages.yml
  when: inventory_hostname == etcd_cluster__move.host and etcd_cluster__pending.packages_before_restart

- name: Switch the member to the new version
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/moves/upgrade.yml"

- name: Install the packages after restarting {{ etcd_cluster__move.name }}
  ansible.builtin.include_tasks: version/install_packages.yml
  when: inventory_hostname == etcd_cluster__move.host and etcd_cluster__pending.packages_after_restart
