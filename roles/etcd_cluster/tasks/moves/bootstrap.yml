---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Write the settings of the first start
  ansible.builtin.template:
    src: first_start.env.j2
    dest: "{{ etcd_cluster__first_start_file }}"
    owner: root
    group: "{{ etcd_cluster__options.system_group }}"
    mode: "0640"
  vars:
    etcd_cluster__first_start:
      ETCD_INITIAL_CLUSTER: "{{ etcd_cluster__plan.initial_cluster }}"
      ETCD_INITIAL_CLUSTER_STATE: new
      ETCD_INITIAL_CLUSTER_TOKEN: "{{ etcd_cluster__options.name }}"

- name: Start all members
  ansible.builtin.import_tasks: common/start_all.yml
