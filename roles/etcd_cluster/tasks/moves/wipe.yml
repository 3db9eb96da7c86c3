---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Wipe the stale data
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/wipe.yml"
  when: inventory_hostname == etcd_cluster__move.host
