---
# Writes 25 keys per second to the initial members, from a host that stays in the cluster. The fixture `writer` of
# etcd_testbed.verification.host_writer stops it, and has the report.
- name: Start a writer
  hosts: etcd[0]
  gather_facts: false
  tasks:
    - name: Create its directory
      ansible.builtin.file:
        path: /opt/writer
        state: directory
        mode: "0755"

    - name: Copy the test bed, which contains the writer
      ansible.builtin.command:
        argv:
          - docker
          - cp
          - "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}/tests/testbed/etcd_testbed"
          - "{{ inventory_hostname }}:/opt/writer/"
      delegate_to: localhost
      changed_when: true

    - name: Start it, and wait for its first write
      ansible.builtin.command:
        cmd: python3 -m etcd_testbed.writing . --start {{ etcd_connection.endpoints | join(' ') }}
        chdir: /opt/writer
      changed_when: true
