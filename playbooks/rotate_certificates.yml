---
# Issues new keys and certificates, and optionally new CAs. See docs/guides/tls.md.
- name: Rotate the etcd certificates
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Renew
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: rotate_certificates
        rolespec_validate: false
