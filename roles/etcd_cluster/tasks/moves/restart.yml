---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

# The module waits until the cluster can spare the member, activates the staged files, restarts the member, and rolls
# back if it does not return. A member with new peer URLs is awaited in the next move.
- name: Restart {{ etcd_cluster__move.name }}
  quorum.etcd.etcd_restart:
    name: "{{ etcd_cluster__move.name }}"
    service: "{{ etcd_cluster__options.service }}"
    manifest: "{{ etcd_cluster__desired.manifest or omit }}"
    data_dir: "{{ etcd_cluster__options.data_dir if etcd_cluster__desired.is_foreign else omit }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    change_record: "{{ omit if etcd_cluster__move.action == 'take_snapshot' else etcd_cluster__desired.change_record }}"
    wait_for_return: "{{ not etcd_cluster__move.has_new_peer_urls }}"
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  module_defaults:
    group/quorum.etcd.etcd: "{{ lookup('quorum.etcd.role_value', 'local_connection') }}"
  register: etcd_cluster__restart
  when: inventory_hostname == etcd_cluster__move.host
