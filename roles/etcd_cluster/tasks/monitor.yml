---
# The playbook `monitor`: writes files for Prometheus and Grafana on the controller. It does not query the cluster, so
# a dead member remains a target and raises an alert.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: monitor
  become: true

- name: Write the monitoring files
  run_once: true
  delegate_to: localhost
  vars:
    ansible_connection: quorum.etcd.controller
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  block:
    - name: Check the directory and the targets
      quorum.etcd.role_step: {name: reports.require_targets}

    - name: Create the directory
      ansible.builtin.file:
        path: "{{ etcd_cluster__options.monitoring_dir }}"
        state: directory
        mode: "0755"

    - name: Write the scrape targets
      ansible.builtin.copy:
        dest: "{{ etcd_cluster__options.monitoring_dir }}/targets-{{ etcd_cluster__options.name }}.json"
        content: |
          {{ groups[etcd_cluster__options.group]
             | map('extract', hostvars, ['etcd_cluster__options', 'desired', 'scrape_target']) | select('defined')
             | quorum.etcd.prometheus_targets(etcd_cluster__options.name) | to_nice_json }}
        mode: "0644"

    - name: Write the alert rules and the dashboard
      ansible.builtin.copy:
        src: "{{ etcd_cluster__item }}"
        dest: "{{ etcd_cluster__options.monitoring_dir }}/{{ etcd_cluster__item }}"
        mode: "0644"
      loop: [etcd-alerts.yml, etcd-dashboard.json]
      loop_control:
        loop_var: etcd_cluster__item
