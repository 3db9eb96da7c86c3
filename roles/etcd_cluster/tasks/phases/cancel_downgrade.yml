---
- name: Cancel the downgrade
  block:
    - name: Inspect the reachable hosts
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/examine_reachable.yml"

    - name: Take the lease
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/lease.yml"

    - name: Cancel the downgrade and wait for all members
      quorum.etcd.role_step: {name: reports.cancel_downgrade}
      register: etcd_cluster__cancelled
      run_once: true
  always:
    - name: Release the lease
      ansible.builtin.include_tasks: phases/release.yml
