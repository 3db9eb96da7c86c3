---
- name: Read the address of the existing member
  ansible.builtin.import_tasks: common/read_address.yml

- name: Gather the address of the host
  ansible.builtin.setup:
    gather_subset: ['!all', '!min', network]
  when: not etcd_cluster_address
