---
- name: Expire all certificates, and restart all members at once
  hosts: etcd
  gather_facts: false
  vars:
    ca_of: {server: ca, peer: peer-ca, client: ca}
  tasks:
    - name: Read the certificates
      ansible.builtin.slurp:
        src: /etc/etcd/pki/{{ item.key }}.crt
      loop: "{{ ca_of | dict2items }}"
      register: certificates

    - name: Reissue the certificates with yesterday's expiry date
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}/expire.py"
          - "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/lab/ca/{{ ca_of[item.item.key] }}"
        stdin: "{{ item.content | b64decode }}"
      loop: "{{ certificates.results }}"
      loop_control:
        label: "{{ item.item.key }}"
      register: expired
      delegate_to: localhost
      vars:
        ansible_connection: local
      changed_when: true

    - name: Install the expired certificates
      ansible.builtin.copy:
        content: "{{ item.stdout }}\n"
        dest: /etc/etcd/pki/{{ item.item.item.key }}.crt
        mode: "0644"
      loop: "{{ expired.results }}"
      loop_control:
        label: "{{ item.item.item.key }}"

    - name: Restart etcd, which cannot become ready
      ansible.builtin.systemd_service:
        name: etcd
        state: restarted
        no_block: true
