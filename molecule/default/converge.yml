---
- name: Grow the cluster, one host at a time
  hosts: etcd
  gather_facts: false
  serial: 1
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Join
      ansible.builtin.import_tasks: ../shared/join.yml

- name: Remove no member by a name that is not exactly its own
  hosts: etcd[-1]
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Verify that a removal that misses this member is refused
      quorum.etcd.etcd_member:
        name: "{{ item.name | default(omit) }}"
        peer_urls: "{{ item.peer_urls | default(omit) }}"
        state: absent
      loop:
        - name: "{{ inventory_hostname }}.example.org"
        - name: "{{ ansible_facts.address }}"
        - name: "{{ registered.member.id }}"
        - peer_urls: ["https://{{ ansible_facts.address }}:2381"]
      register: attempt
      failed_when: attempt.refusal.code | default('none') != 'member_may_remain'

    - name: Remove a member that has already left, whose name differs only in its number
      quorum.etcd.etcd_member:
        name: "{{ inventory_hostname }}0"
        state: absent
      register: repeated
      failed_when: repeated is failed or repeated is changed
