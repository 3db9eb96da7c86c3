---
- name: Record the initial state
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Deploy the first release
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    archived: "{{ hops | first }}"

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Upgrade or downgrade through the versions
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Change to the next version
      ansible.builtin.include_tasks: tasks/hop.yml
      loop: "{{ hops[:-1] | zip(hops[1:]) }}"
      loop_control:
        loop_var: hop
        label: "{{ hop | join('-') }}"
