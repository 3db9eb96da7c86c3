---
# One stage of the migration: a deployment with that stage's URLs, limited to restarts and peer URL updates.
- name: Check the options
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/options.yml"
  vars:
    etcd_cluster__entry_point: migrate_tls
    etcd_cluster__overrides: "{{ lookup('quorum.etcd.role_value', 'migration_options') }}"

- name: Preflight
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/preflight.yml"

- name: Plan the cluster changes
  quorum.etcd.role_step: {name: plan.cluster}
  register: etcd_cluster__plan
  diff: true
  run_once: true

- name: Check the plan against the clients and the hosts' certificates
  ansible.builtin.include_tasks: phases/review.yml
  when: etcd_cluster__plan.needs_review

- name: Install the prerequisites and stage the files
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/stage.yml"

- name: Make the planned moves
  ansible.builtin.include_tasks: moves/{{ etcd_cluster__move.file }}.yml
  loop: "{{ lookup('quorum.etcd.role_value', 'moves') }}"
  loop_control:
    loop_var: etcd_cluster__move
    label: "{{ etcd_cluster__move.label }}"

- name: Commit the change and verify the result
  quorum.etcd.role_step: {name: change.finish, options: {release: false}}
  register: etcd_cluster__history
