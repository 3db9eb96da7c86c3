---
# The playbook `replace`: replaces a member with a new host of the group, or rebuilds it on the same host.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: replace

- name: Replace a member
  any_errors_fatal: true
  block:
    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Plan
      ansible.builtin.import_tasks: phases/plan.yml

    - name: Install the prerequisites and stage the files
      ansible.builtin.import_tasks: phases/stage.yml

    - name: Make the planned moves
      ansible.builtin.include_tasks: moves/{{ etcd_cluster__move.file }}.yml
      loop: "{{ lookup('quorum.etcd.role_value', 'moves') }}"
      loop_control:
        loop_var: etcd_cluster__move
        label: "{{ etcd_cluster__move.label }}"

    - name: Commit the change and verify the result
      quorum.etcd.role_step: {name: change.finish}
      register: etcd_cluster__history

    - name: Set up authentication, the clients and the timers
      ansible.builtin.include_tasks: phases/complete.yml
      when: etcd_cluster__plan.needs_completion

    - name: Delete the secrets and timers on the host that leaves, if it is reachable
      quorum.etcd.role_step: {name: former_hosts.clean}
      register: etcd_cluster__retired
      run_once: true
  always:
    - name: Release the lease
      ansible.builtin.include_tasks: phases/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
