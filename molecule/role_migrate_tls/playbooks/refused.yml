---
- name: Try to migrate with TLS off
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Check that the error names the variable to set
      block:
        - name: Migrate
          ansible.builtin.include_role:
            name: quorum.etcd.etcd_cluster
            tasks_from: migrate_tls

        - name: Record that no error occurred
          ansible.builtin.set_fact:
            told: nothing
      rescue:
        - name: Record the error message
          ansible.builtin.set_fact:
            told: "{{ ansible_failed_result.msg }}"

    - name: Verify the error message
      ansible.builtin.assert:
        that: told is search('invalid_variable.*etcd_cluster_tls is false')
