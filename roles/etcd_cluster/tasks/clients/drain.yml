---
# Before `remove`. A member that is down is removed first, so that a client cannot delay the repair.
- name: Query the cluster
  quorum.etcd.etcd_cluster_info:
    expires_within_days: 0
  register: etcd_cluster__status
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"

- name: Check that the member can be removed
  quorum.etcd.etcd_member:
    name: "{{ etcd_cluster__options.member }}"
    state: absent
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__removal
  check_mode: true
  changed_when: false
  diff: false
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"

- name: Show the changes to the clients
  ansible.builtin.include_tasks: clients/inspect.yml
  vars:
    etcd_cluster__show_clients: true
  when: ansible_check_mode

- name: Update the clients
  ansible.builtin.include_tasks: clients/update.yml
  when:
    - not ansible_check_mode
    - etcd_cluster__options.member in etcd_cluster__status.members | selectattr('healthy') | map(attribute='name')
