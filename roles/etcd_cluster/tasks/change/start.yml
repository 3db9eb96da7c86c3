---
# Does not wait until the member is ready: that needs a quorum, and Ansible may not reach all hosts at the same time.
- name: Start etcd, and wait until it listens
  quorum.etcd.member_change:
    state: started
    record: "{{ etcd_cluster__record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    restart: "{{ etcd_cluster__restart_when | default('unless_ready') }}"
    peer_urls: "{{ etcd_cluster__registered_peer_urls | default([]) }}"
    listen_urls: "{{ etcd_cluster__options.listen_peer_urls }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"

# Now that etcd listens, only what is in between can keep others from it.
- name: Find out whether others reach etcd
  when: etcd_cluster__other_hosts | length > 0
  vars:
    etcd_cluster__other_hosts: "{{ etcd_cluster__host_of.values() | reject('eq', inventory_hostname) | list }}"
    etcd_cluster__advertised: "{{ etcd_cluster__options.peer_urls | first }}"
  block:
    - name: Check that another host reaches etcd
      ansible.builtin.wait_for:
        host: "{{ etcd_cluster__advertised | urlsplit('hostname') }}"
        port: "{{ etcd_cluster__advertised | urlsplit('port') }}"
        timeout: 10
      # Read before the condition, also in a group of one host.
      delegate_to: "{{ etcd_cluster__other_hosts | first | default(inventory_hostname) }}"
  rescue:
    - name: Stop if another host does not reach etcd
      ansible.builtin.fail:
        msg: >-
          etcd of {{ inventory_hostname }} listens, but {{ etcd_cluster__other_hosts | first }} does not reach it at
          {{ etcd_cluster__advertised }}. Most likely a firewall is in the way. Let it accept TCP connections to port
          {{ etcd_cluster__advertised | urlsplit('port') }} from the other members, and to port
          {{ etcd_cluster__options.client_urls | first | urlsplit('port') }} from clients. For firewalld and ufw,
          etcd_cluster_manage_firewall does that. If etcd has ended since, its log says why: journalctl --unit
          {{ etcd_cluster__options.service }}.
