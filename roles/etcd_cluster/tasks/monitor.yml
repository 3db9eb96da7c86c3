---
# The playbook `monitor`: the files that Prometheus and Grafana need, on the controller. Members are not asked, so a
# dead one stays a target, and is missed.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  become: true
  vars:
    etcd_cluster__entry_point: monitor

- name: Record where the metrics of the member are
  ansible.builtin.set_fact:
    etcd_cluster__scraped:
      name: "{{ etcd_cluster__options.member_name }}"
      address: >-
        {{ '[' ~ etcd_cluster__options.address ~ ']' if ':' in etcd_cluster__options.address
           else etcd_cluster__options.address }}
      metrics_urls: "{{ etcd_cluster__options.metrics_urls }}"
      client_urls: "{{ etcd_cluster__options.client_urls }}"

- name: Write the files
  run_once: true
  delegate_to: localhost
  become: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  block:
    - name: Stop if there is no place for the files
      ansible.builtin.fail:
        msg: >-
          Set etcd_cluster_monitoring_dir to a directory on the controller. There is no default, since the inventory is
          not in one file or directory.
      when: not etcd_cluster__options.monitoring_dir

    - name: Stop if members would be left out
      ansible.builtin.fail:
        msg: >-
          {{ etcd_cluster__left_out_of_targets | join(', ') }} of the group
          {{ etcd_cluster__options.group }} take no part in
          this run, and Prometheus would no longer know them. Run this without --limit.
      when: etcd_cluster__left_out_of_targets | length > 0
      vars:
        etcd_cluster__left_out_of_targets: >-
          {{ groups[etcd_cluster__options.group] | difference(ansible_play_hosts_all) }}

    - name: Create the directory
      ansible.builtin.file:
        path: "{{ etcd_cluster__options.monitoring_dir }}"
        state: directory
        mode: "0755"

    - name: Write the targets of the cluster
      ansible.builtin.copy:
        dest: "{{ etcd_cluster__options.monitoring_dir }}/targets-{{ etcd_cluster__options.name }}.json"
        content: "{{ etcd_cluster__targets | to_nice_json }}\n"
        mode: "0644"
      vars:
        etcd_cluster__targets: >-
          {{ groups[etcd_cluster__options.group] | map('extract', hostvars, 'etcd_cluster__scraped') | select('defined')
             | quorum.etcd.prometheus_targets(etcd_cluster__options.name) }}

    - name: Write the alert rules and the dashboard
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: "{{ etcd_cluster__options.monitoring_dir }}/{{ item }}"
        mode: "0644"
      loop: [etcd-alerts.yml, etcd-dashboard.json]
