---
# Shows what `deploy` would do. Changes nothing. See docs/guides/deploy.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Plan the etcd deployment
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Plan
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: plan
