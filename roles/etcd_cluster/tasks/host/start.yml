---
# Does not wait until the member is ready: that needs quorum, and Ansible may not start all hosts at the same time.
- name: Start etcd and wait until it listens
  quorum.etcd.member_change:
    state: started
    record: "{{ etcd_cluster__desired.change_record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    restart: "{{ etcd_cluster__restart_when }}"
    peer_urls: "{{ etcd_cluster__move.registered_peer_urls[etcd_cluster__options.member_name] | default([]) }}"
    listen_urls: "{{ etcd_cluster__options.listen_peer_urls }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"

- name: Check that another host reaches etcd
  ansible.builtin.wait_for:
    host: "{{ etcd_cluster__options.peer_urls[0] | urlsplit('hostname') }}"
    port: "{{ etcd_cluster__options.peer_urls[0] | urlsplit('port') }}"
    timeout: 10
    msg: >-
      etcd is listening on {{ inventory_hostname }}, but {{ etcd_cluster__group.other_host }} cannot reach it at
      {{ etcd_cluster__options.peer_urls[0] }}. A firewall is the likely cause. Allow TCP connections to port
      {{ etcd_cluster__options.peer_urls[0] | urlsplit('port') }} from the other members, and to port
      {{ etcd_cluster__options.client_urls[0] | urlsplit('port') }} from clients. For firewalld and ufw, set
      etcd_cluster_manage_firewall. If etcd has exited, see journalctl --unit {{ etcd_cluster__options.service }}.
  delegate_to: "{{ etcd_cluster__group.other_host or inventory_hostname }}"
  when: etcd_cluster__group.other_host | length > 0
