---
# Starts a background writer that writes to all hosts until the verify step.
- name: Start a writer
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Start the writer
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - molecule/shared/writer.py
          - start
          - "{{ writer_connection | default({'endpoints': groups.all | map('extract', hostvars, 'etcd_address')
                | map('regex_replace', '^(.*)$', 'http://\\1:2379') | list}) | to_json }}"
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true
