---
- name: Enable the unit
  ansible.builtin.systemd_service:
    name: "{{ etcd_cluster__options.service }}"
    enabled: true
    daemon_reload: true
  register: etcd_cluster__enabled
  changed_when: etcd_cluster__enabled is changed or etcd_cluster__found.service.need_daemon_reload
  when: etcd_cluster__unit_is_due
