---
# examples/remove.yml with etcdctl. Unless is_careful is true, a leader is removed without a transfer of leadership.
- name: Remove a member of the etcd cluster
  hosts: localhost
  gather_facts: false
  vars:
    staying: "{{ running | dict2items | rejectattr('key', 'eq', member) | list }}"
    command: "{{ etcdctl | quote }} --endpoints={{ staying[0].value }}"
    ids: "{{ (listed.stdout | from_json).members | items2dict(key_name='name', value_name='ID') }}"
  tasks:
    - name: List the members
      ansible.builtin.command:
        cmd: "{{ command }} member list -w json"
      register: listed
      changed_when: false

    - name: Find the leader
      ansible.builtin.command:
        cmd: "{{ command }} endpoint status -w json"
      register: status
      changed_when: false
      when: is_careful

    - name: Transfer leadership
      ansible.builtin.command:
        cmd: "{{ etcdctl | quote }} --endpoints={{ running[member] }} move-leader {{ '%x' % ids[staying[0].key] }}"
      changed_when: true
      when: is_careful and (status.stdout | from_json)[0].Status.leader == ids[member]

    - name: Remove the member
      ansible.builtin.command:
        cmd: "{{ command }} member remove {{ '%x' % ids[member] }}"
      register: removal
      until: removal.rc == 0
      retries: 30
      delay: 1
      changed_when: true
