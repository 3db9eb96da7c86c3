---
- name: Fetch the certificates that the hosts use
  hosts: etcd
  gather_facts: false
  vars:
    given: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/lab/given"
  tasks:
    - name: Fetch the certificates and keys
      ansible.builtin.fetch:
        src: /etc/etcd/pki/{{ item }}
        dest: "{{ given }}/old/{{ inventory_hostname }}/"
        flat: true
      loop: [server.crt, server.key, peer.crt, peer.key, client.crt, client.key, ca.crt, peer-ca.crt]

    - name: Issue certificates from the company CA
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}/company.py"
          - "{{ given }}"
          - "{{ groups.etcd | map('extract', hostvars, 'etcd_address') | zip(groups.etcd) | flatten | join(' ') }}"
      run_once: true
      delegate_to: localhost
      vars:
        ansible_connection: local
      changed_when: true
