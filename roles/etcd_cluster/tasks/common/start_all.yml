---
# Without waiting: a member is ready when it has a quorum, and Ansible may not reach all hosts at the same time.
- name: Start all members
  ansible.builtin.systemd_service:
    name: "{{ etcd_cluster__options.service }}"
    state: started
    no_block: true

- name: Wait until etcd listens
  ansible.builtin.include_tasks: common/wait_until_listening.yml
  vars:
    etcd_cluster__peer_url: "{{ etcd_cluster__options.listen_peer_urls | first }}"

- name: Wait until all members are healthy
  quorum.etcd.etcd_gate:
    state: running
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
