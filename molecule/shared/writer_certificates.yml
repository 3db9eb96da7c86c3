---
# The writer is an external client, so the scenario renews its certificates instead of the role.
- name: Fetch the writer's certificates
  hosts: etcd1
  gather_facts: false
  tasks:
    - name: Fetch the certificates and keys
      ansible.builtin.fetch:
        src: /etc/etcd/pki/{{ item }}
        dest: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/lab/writer/"
        flat: true
      loop: [client.key, client.crt, ca.crt]
