---
# Upgrades or downgrades one member.
- name: Restart the member
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/moves/restart.yml"

- name: Verify the running version of {{ etcd_cluster__move.name }}
  ansible.builtin.fail:
    msg: >-
      {{ etcd_cluster__move.name }} runs etcd {{ etcd_cluster__restart.version }} after its restart, although
      {{ etcd_cluster__desired.binary }} is etcd {{ etcd_cluster__desired.version }}. Check which binary the unit
      starts: systemctl cat {{ etcd_cluster__options.service }}.
  when:
    - inventory_hostname == etcd_cluster__move.host
    - etcd_cluster__restart.version is not quorum.etcd.same_release(etcd_cluster__desired.version)
