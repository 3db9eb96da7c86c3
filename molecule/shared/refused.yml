---
# Each attempt is a separate ansible-playbook run, which must fail with the expected message.
- name: Verify that the operation is refused
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Run the playbook
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python | dirname }}/ansible-playbook"
          - "{{ refused_playbook | default('quorum.etcd.deploy') }}"
          - --inventory={{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/inventory
          - --extra-vars={{ refused.variables | to_json }}
      loop: "{{ refused_runs }}"
      loop_control:
        loop_var: refused
        label: "{{ refused.says }}"
      register: tried
      changed_when: false
      failed_when: tried.rc == 0 or tried.stderr.split() | join(' ') is not search(refused.says)
