---
- name: Remove the scenario's hosts, including leftovers of a crashed run
  hosts: localhost
  gather_facts: false
  # Unlike keywords, variables override the scenario's inventory.
  vars:
    ansible_connection: local
    ansible_become: false
  tasks:
    - name: Remove the containers and the network
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, etcd_testbed.docker, destroy]
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      register: lab
      changed_when: true
      failed_when: false

    # Molecule destroys before and after a failed create, which reports the same error.
    - name: Report the error if the scenario has hosts
      ansible.builtin.fail:
        msg: "{{ lab.stderr | default(lab.msg, true) }}"
      when:
        - lab.rc != 0
        - (lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') ~ '/lab') is directory
