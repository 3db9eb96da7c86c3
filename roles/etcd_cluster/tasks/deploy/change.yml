---
- name: Change the cluster
  block:
    - name: Take the lease
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/lease.yml"

    - name: Plan while holding the lease
      ansible.builtin.include_tasks: deploy/plan.yml
      when: not lookup('quorum.etcd.role_value', 'plan_is_current')

    - name: Check the plan against the clients and the hosts' certificates
      ansible.builtin.include_tasks: phases/review.yml
      when: etcd_cluster__plan.needs_review

    - name: Install the prerequisites and stage the files
      ansible.builtin.include_tasks: phases/stage.yml
      when: not etcd_cluster__plan.is_cut_off

    - name: Make the planned moves
      ansible.builtin.include_tasks: moves/{{ etcd_cluster__move.file }}.yml
      loop: "{{ lookup('quorum.etcd.role_value', 'moves') }}"
      loop_control:
        loop_var: etcd_cluster__move
        label: "{{ etcd_cluster__move.label }}"
      when: not etcd_cluster__plan.is_cut_off

    - name: Commit the change and verify the result
      quorum.etcd.role_step: {name: change.finish}
      register: etcd_cluster__history

    - name: Set up authentication, the clients and the timers
      ansible.builtin.include_tasks: phases/complete.yml
      when: etcd_cluster__plan.needs_completion
  always:
    - name: Release the lease
      ansible.builtin.include_tasks: phases/release.yml
