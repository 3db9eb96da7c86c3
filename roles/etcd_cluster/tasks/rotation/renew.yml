---
- name: Renew the certificates without a restart
  vars:
    etcd_cluster__certificates_only: true
  block:
    - name: Issue the certificates
      ansible.builtin.include_tasks: tls/issue.yml
      when: etcd_cluster__pending.issue_certificates

    - name: Stage
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/stage.yml"

    - name: Apply
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/apply.yml"
