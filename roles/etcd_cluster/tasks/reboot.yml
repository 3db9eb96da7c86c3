---
# The playbook `reboot`: one host at a time, the leader last, each only while the others have quorum.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: reboot

- name: Reboot the hosts one at a time
  any_errors_fatal: true
  block:
    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Plan
      ansible.builtin.import_tasks: phases/plan.yml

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
