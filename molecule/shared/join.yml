---
# Makes this host a voting member. The tasks are idempotent and resume an interrupted join.
- name: Register this host
  quorum.etcd.etcd_member:
    name: "{{ inventory_hostname }}"
    peer_urls: "{{ [etcd_peer_url] }}"
    data_dir: "{{ etcd_data_dir }}"
  register: registered

- name: Start etcd with the settings that etcd_member returned
  ansible.builtin.command: etcd-start
  environment: "{{ etcd_host_environment | default({}) | combine(registered.environment) }}"
  when: registered.needs_start
  changed_when: true

- name: Promote the learner once it has caught up
  quorum.etcd.etcd_member:
    name: "{{ inventory_hostname }}"
    peer_urls: "{{ [etcd_peer_url] }}"
    state: promoted
