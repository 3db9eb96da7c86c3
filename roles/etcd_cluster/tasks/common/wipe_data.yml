---
- name: Stop etcd before its data is deleted
  ansible.builtin.systemd_service:
    name: "{{ etcd_cluster__options.service }}"
    state: stopped
  when: etcd_cluster__found.service.known

- name: Record that the host has to become a member again
  quorum.etcd.etcd_host_files:
    files: ["{{ etcd_cluster__unfinished }}"]

- name: Delete the data, and data staged by a restore
  ansible.builtin.file:
    path: "{{ etcd_cluster__one }}"
    state: absent
  loop: "{{ [etcd_cluster__options.data_dir ~ '/member', etcd_cluster__log_dir]
    | product(['.new', '']) | map('join') | list }}"
  loop_control:
    loop_var: etcd_cluster__one
