---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Update the peer URLs of {{ etcd_cluster__move.name }}
  quorum.etcd.etcd_member:
    member_id: "{{ '0x' ~ etcd_cluster__move.id }}"
    peer_urls: "{{ etcd_cluster__move.peer_urls }}"
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__update
  failed_when:
    - etcd_cluster__update is failed
    - not etcd_cluster__move.is_restarted or etcd_cluster__update.refusal.code | default('') != 'peer_url_unreachable'
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  vars:
    etcd_cluster__reads_failure: "{{ etcd_cluster__move.is_restarted }}"

- name: Roll back if the new peer URLs are unreachable
  quorum.etcd.member_change:
    state: rolled_back
    record: "{{ etcd_cluster__desired.change_record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    cause: "{{ etcd_cluster__update.msg | trim('.') }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  when: inventory_hostname == etcd_cluster__move.host and etcd_cluster__update.refusal is defined

- name: Wait for the return of {{ etcd_cluster__move.name }}
  quorum.etcd.etcd_gate:
    state: running
    name: "{{ etcd_cluster__move.name }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  when: etcd_cluster__move.is_restarted

# The cluster now has the new peer URLs, so the previous files must not be restored.
- name: Commit the change
  quorum.etcd.member_change:
    state: committed
    record: "{{ etcd_cluster__desired.change_record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  when: inventory_hostname == etcd_cluster__move.host and etcd_cluster__move.is_restarted
