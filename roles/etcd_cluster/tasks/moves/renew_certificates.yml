---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Replace the certificates of a running member
  when: inventory_hostname == etcd_cluster__move.host
  block:
    - name: Verify that the members accept the new certificates of {{ etcd_cluster__move.name }}
      quorum.etcd.etcd_served_certificate:
        certificates: "{{ lookup('quorum.etcd.role_value', 'renewal_handshakes').before }}"
        listen_urls: "{{ etcd_cluster__options.listen_peer_urls }}"
        request_timeout: "{{ etcd_cluster__options.request_timeout }}"

    - name: Activate the new certificates of {{ etcd_cluster__move.name }}
      quorum.etcd.member_change:
        state: activated
        record: "{{ etcd_cluster__desired.change_record }}"
        service: "{{ etcd_cluster__options.service }}"
        run_id: "{{ etcd_cluster__lease.holder.run_id }}"
        only: "{{ etcd_cluster__desired.leaf_files }}"

    # If this fails, the end of the run restores the previous certificates.
    - name: Verify that the new certificates are served by {{ etcd_cluster__move.name }}
      quorum.etcd.etcd_served_certificate:
        certificates: "{{ lookup('quorum.etcd.role_value', 'renewal_handshakes').after }}"
        listen_urls: "{{ etcd_cluster__options.listen_peer_urls }}"
        request_timeout: "{{ etcd_cluster__options.request_timeout }}"

    - name: Commit the new certificates of {{ etcd_cluster__move.name }}
      quorum.etcd.member_change:
        state: committed
        record: "{{ etcd_cluster__desired.change_record }}"
        service: "{{ etcd_cluster__options.service }}"
        run_id: "{{ etcd_cluster__lease.holder.run_id }}"
        only: []
