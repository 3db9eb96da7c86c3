---
# First, because a member with an unusable certificate looks as if it had to be started.
- name: Check the certificates that stay on the hosts
  ansible.builtin.include_tasks: tls/check_host_files.yml
  when: etcd_cluster__desired.host_certificates and etcd_cluster__plan.plan | length > 0

- name: Check the scope of the plan
  quorum.etcd.role_check:
    name: plan_scope
  run_once: true

- name: Plan the authentication
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/plan/authentication.yml"
