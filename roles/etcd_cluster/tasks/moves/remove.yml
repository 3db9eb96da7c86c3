---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

# A member that is removed while it runs fails the requests that it is serving; a stopped one finishes them. With an odd
# number of voting members, all healthy, the stop costs no more fault tolerance than the removal.
- name: Stop the member before its removal
  when:
    - inventory_hostname == etcd_cluster__move.host
    - etcd_cluster__observed.host.data_dir.member_id == etcd_cluster__move.id
    - etcd_cluster__plan.quorum.voters > 1 and etcd_cluster__plan.quorum.voters is odd
    - etcd_cluster__plan.quorum.healthy == etcd_cluster__plan.quorum.voters
  block:
    - name: Wait until the cluster can spare {{ etcd_cluster__move.name }}
      quorum.etcd.etcd_gate:
        name: "{{ etcd_cluster__move.name }}"
        state: stoppable
        wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
      module_defaults:
        group/quorum.etcd.etcd: "{{ lookup('quorum.etcd.role_value', 'local_connection') }}"

    - name: Stop the member
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/stop.yml"

- name: Remove {{ etcd_cluster__move.name or etcd_cluster__move.id }}
  quorum.etcd.etcd_member:
    member_id: "{{ '0x' ~ etcd_cluster__move.id }}"
    state: absent
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
