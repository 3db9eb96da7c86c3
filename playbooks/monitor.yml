---
# Writes the configuration files for Prometheus and Grafana. See docs/guides/monitoring.md.
- name: Write the files for Prometheus and Grafana
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Write the files
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: monitor
        rolespec_validate: false
