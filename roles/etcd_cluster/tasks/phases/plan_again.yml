---
- name: Record the changes
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/summary/record.yml"

# Started members reveal the membership, and restarts may have changed the leader.
- name: Inspect the hosts again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect.yml"

- name: Plan the remaining moves
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/plan.yml"
  vars:
    etcd_cluster__second_pass: true
