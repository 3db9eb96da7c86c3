---
# The playbook `monitor`: writes files for Prometheus and Grafana on the controller. It does not query the cluster, so
# a dead member remains a target and raises an alert.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: monitor
  become: true

- name: Write the monitoring files
  quorum.etcd.role_step: {name: reports.write_monitoring_files}
  run_once: true
