---
- name: Record the initial state
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Deploy the first release
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    archived: "{{ lookup('ansible.builtin.env', 'QUORUM_ETCD_HOPS') | split('-') | first }}"

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Upgrade or downgrade through the versions
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    releases: "{{ lookup('ansible.builtin.env', 'QUORUM_ETCD_HOPS') | split('-') }}"
  tasks:
    - name: Change to the next version
      ansible.builtin.include_tasks: tasks/hop.yml
      loop: "{{ releases[:-1] | zip(releases[1:]) }}"
      loop_control:
        loop_var: hop
        label: "{{ hop | join('-') }}"

- name: Show the result
  ansible.builtin.import_playbook: quorum.etcd.status
  vars:
    archived: "{{ lookup('ansible.builtin.env', 'QUORUM_ETCD_HOPS') | split('-') | last }}"
