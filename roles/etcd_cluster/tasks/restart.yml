---
# The playbook `restart`: one member at a time, the leader last, each only while the others have quorum.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: restart

- name: Restart the members one at a time
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Plan
      ansible.builtin.import_tasks: phases/plan.yml

    - name: Stage
      ansible.builtin.import_tasks: phases/stage.yml
      when: etcd_cluster__options.member_name in etcd_cluster__plan.restart

    - name: Apply the changes
      ansible.builtin.include_tasks: phases/apply.yml
      when: etcd_cluster__phases.apply

    - name: Verify
      ansible.builtin.import_tasks: tls/verify.yml
      when: not ansible_check_mode
  always:
    - name: Release the lease
      ansible.builtin.import_tasks: lease/release.yml

- name: Report the result
  ansible.builtin.import_tasks: phases/summary.yml
