---
# Takes the requests off a member before `remove`. One that is down is removed first, so that nothing delays the repair.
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

- name: Take the member off the clients
  ansible.builtin.include_tasks: clients/update.yml
  vars:
    etcd_cluster__draining: true
  when: etcd_cluster__has_clients

- name: Stop the member before its removal
  ansible.builtin.include_tasks: removal/stop.yml
  when:
    - etcd_cluster__options.member_name == etcd_cluster__options.member
    - lookup('quorum.etcd.role_value', 'leaving_member').stops_first
