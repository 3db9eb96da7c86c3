---
- name: Take a snapshot after the last write
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    folder: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}"
  tasks:
    - name: Stop the writer and save its report
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", molecule/shared/writer.py, stop]
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true

    - name: Take a snapshot
      quorum.etcd.etcd_snapshot:
        endpoints: "{{ groups.etcd | map('extract', hostvars, 'etcd_address')
          | map('regex_replace', '^(.*)$', 'http://\\1:2379') | list }}"
        dest: "{{ folder }}/whole.db"
        force: true
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Create a truncated copy
      ansible.builtin.command: dd if={{ folder }}/whole.db of={{ folder }}/part.db bs=20000 count=1
      changed_when: true
