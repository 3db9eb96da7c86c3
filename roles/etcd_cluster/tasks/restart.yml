---
# The playbook `restart`: one member at a time, the leader last, each only while the others have quorum.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: restart

- name: Restart the members one at a time
  any_errors_fatal: true
  block:
    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Plan the cluster changes
      quorum.etcd.role_step: {name: plan.cluster}
      register: etcd_cluster__plan
      diff: true
      run_once: true

    - name: Test the files that have changed since the members started
      ansible.builtin.include_tasks: phases/trial.yml
      when: etcd_cluster__plan.needs_review or etcd_cluster__plan.needs_staging

    - name: Make the planned moves
      ansible.builtin.include_tasks: moves/{{ etcd_cluster__move.file }}.yml
      loop: "{{ lookup('quorum.etcd.role_value', 'moves') }}"
      loop_control:
        loop_var: etcd_cluster__move
        label: "{{ etcd_cluster__move.label }}"

    - name: Verify the result
      quorum.etcd.role_step: {name: change.finish}
      register: etcd_cluster__history
  always:
    - name: Release the lease
      ansible.builtin.include_tasks: phases/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
