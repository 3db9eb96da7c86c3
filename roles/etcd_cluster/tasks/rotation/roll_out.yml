---
# Installs the CA bundles with a rolling restart, and renews the certificates that are due.
- name: Inspect the hosts again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect.yml"

- name: Plan the certificates again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/tls/plan.yml"

- name: Plan
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/plan.yml"

- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Roll out the CA bundles
  when: etcd_cluster__pending.certificates_due or etcd_cluster__pending.moves
  block:
    - name: Issue the certificates
      ansible.builtin.include_tasks: tls/issue.yml
      when: etcd_cluster__pending.issue_certificates

    - name: Stage
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/stage.yml"

    - name: Apply
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/apply.yml"
