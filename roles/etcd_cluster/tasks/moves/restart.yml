---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

# One task on the host of the member: it waits until the cluster can spare the member, activates the staged files,
# restarts it, and rolls back if it does not return. A member with new peer URLs is waited for in the next move.
- name: Restart {{ etcd_cluster__move.member.name }}
  quorum.etcd.etcd_restart:
    name: "{{ etcd_cluster__move.member.name }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    change_record: "{{ omit if etcd_cluster__move.action == 'take_snapshot' else etcd_cluster__record }}"
    wait_for_return: "{{ etcd_cluster__new_addresses | length == 0 }}"
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__restart
  when: etcd_cluster__options.member_name == etcd_cluster__move.member.name
  vars:
    etcd_cluster__new_addresses: >-
      {{ etcd_cluster__plan.sequence | selectattr('action', 'eq', 'update_peer_urls')
         | selectattr('member.id', 'eq', etcd_cluster__move.member.id) | list }}
