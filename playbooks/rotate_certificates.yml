---
# Issues new keys and certificates, and optionally new CAs. See docs/guides/tls.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Rotate the etcd certificates
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Renew
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: rotate_certificates
