---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

# Registers the member if it is not yet, and computes anew what it has to begin with: the list may have changed since
# the plan. Whether it could read the members' logs was judged by the plan, which knows the hosts' files.
- name: Add {{ etcd_cluster__move.member.name }}
  quorum.etcd.etcd_member:
    name: "{{ etcd_cluster__move.member.name }}"
    peer_urls: "{{ etcd_cluster__move.member.peer_urls }}"
    release: "{{ etcd_cluster__joiner.release or omit }}"
    accept: "{{ etcd_cluster__options.accept + ['raft_files_unread'] }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__joining
  vars:
    etcd_cluster__joiner: >-
      {{ etcd_cluster__found_hosts | selectattr('name', 'eq', etcd_cluster__move.member.name) | first }}
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"

- name: Write the settings of the first start of {{ etcd_cluster__move.member.name }}
  ansible.builtin.template:
    src: first_start.env.j2
    dest: "{{ etcd_cluster__first_start_file }}"
    owner: root
    group: "{{ etcd_cluster__options.system_group }}"
    mode: "0640"
  vars:
    etcd_cluster__first_start: "{{ etcd_cluster__joining.environment }}"
  when: etcd_cluster__options.member_name == etcd_cluster__move.member.name

# It is ready when it has caught up. The next move waits for that, and says how far it is.
- name: Start {{ etcd_cluster__move.member.name }}
  ansible.builtin.include_tasks: change/start.yml
  vars:
    etcd_cluster__restart_when: always
  when: etcd_cluster__options.member_name == etcd_cluster__move.member.name
