---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Replace the certificates of a running member
  when: inventory_hostname == etcd_cluster__move.host
  block:
    - name: Activate the certificates that the members accept from {{ etcd_cluster__move.name }}
      quorum.etcd.member_change:
        state: activated
        handshakes: "{{ lookup('quorum.etcd.role_value', 'renewal_handshakes').before }}"
        record: "{{ etcd_cluster__desired.change_record }}"
        service: "{{ etcd_cluster__options.service }}"
        run_id: "{{ etcd_cluster__lease.holder.run_id }}"
        only: "{{ etcd_cluster__desired.leaf_files }}"

    # If this fails, the end of the run restores the previous certificates.
    - name: Verify that the new certificates are served by {{ etcd_cluster__move.name }}
      quorum.etcd.member_change:
        state: committed
        handshakes: "{{ lookup('quorum.etcd.role_value', 'renewal_handshakes').after }}"
        record: "{{ etcd_cluster__desired.change_record }}"
        service: "{{ etcd_cluster__options.service }}"
        run_id: "{{ etcd_cluster__lease.holder.run_id }}"
        only: []
