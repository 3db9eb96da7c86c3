---
- name: Renew the lease
  ansible.builtin.import_tasks: ../lease/renew.yml

- name: Wipe the stale data
  ansible.builtin.import_tasks: ../host/wipe.yml
  when: inventory_hostname == etcd_cluster__move.host
