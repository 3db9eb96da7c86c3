---
- name: Stop etcd
  ansible.builtin.systemd_service:
    name: "{{ etcd_cluster__options.service }}"
    state: stopped
  when: etcd_cluster__observed.service.known

- name: Record that the host must join again
  quorum.etcd.etcd_host_files:
    files: ["{{ etcd_cluster__desired.unfinished_marker }}"]

- name: Delete the data
  ansible.builtin.file:
    path: "{{ etcd_cluster__item }}"
    state: absent
  loop: "{{ etcd_cluster__desired.data_paths }}"
  loop_control:
    loop_var: etcd_cluster__item
