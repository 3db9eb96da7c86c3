---
# Writes the configuration files for Prometheus and Grafana. See docs/guides/monitoring.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Write the files for Prometheus and Grafana
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Write the files
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: monitor
