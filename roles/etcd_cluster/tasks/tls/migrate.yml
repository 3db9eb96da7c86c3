---
# One stage of the migration: a deployment with that stage's URLs, limited to restarts and peer URL updates.
- name: Check the options
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/options.yml"
  vars:
    etcd_cluster__entry_point: migrate_tls
    etcd_cluster__overrides: "{{ lookup('quorum.etcd.role_value', 'migration_options') }}"

- name: Preflight
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/preflight.yml"

- name: Plan
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/plan.yml"

- name: Install the prerequisites
  ansible.builtin.include_tasks: phases/install.yml
  when: etcd_cluster__phases.install

- name: Stage
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/stage.yml"

- name: Apply the changes
  ansible.builtin.include_tasks: phases/apply.yml
  when: etcd_cluster__phases.apply

- name: Verify
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/verify.yml"
