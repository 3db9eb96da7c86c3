---
# The playbook `maintain`: frees space in full databases, disarms alarms, and defragments one member at a time.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: maintain

- name: Maintain the databases
  block:
    - name: Inspect the reachable hosts
      ansible.builtin.import_tasks: phases/examine_reachable.yml

    - name: Take the lease
      ansible.builtin.import_tasks: phases/lease.yml

    - name: Delete any copies that earlier defragmentations have left
      quorum.etcd.role_step: {name: maintenance.remove_leftovers}
      register: etcd_cluster__observed
      any_errors_fatal: true

    - name: Show the database sizes
      quorum.etcd.role_step: {name: maintenance.show_sizes}
      run_once: true

    - name: Free database space and disarm the alarms, if needed
      quorum.etcd.role_step: {name: maintenance.disarm_alarms}
      register: etcd_cluster__alarms
      run_once: true

    - name: Defragment any members above the threshold
      quorum.etcd.role_step: {name: maintenance.defragment}
      register: etcd_cluster__defrag
      run_once: true
  always:
    - name: Delete the copy of a failed defragmentation
      quorum.etcd.role_step: {name: maintenance.clean_up}
      loop: "{{ lookup('quorum.etcd.role_value', 'leased_after_failure') }}"
      loop_control:
        loop_var: etcd_cluster__leased_host
      run_once: true
      any_errors_fatal: false
      ignore_unreachable: true

    - name: Release the lease
      ansible.builtin.import_tasks: phases/release.yml

- name: Correct any timers that would start etcd
  quorum.etcd.role_step: {name: jobs.correct}
  register: etcd_cluster__corrected

- name: Update the timers of another tool's cluster
  ansible.builtin.include_tasks: phases/schedule.yml
  when: etcd_cluster__desired.managed_jobs | length > 0

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
