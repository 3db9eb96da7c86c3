---
# The playbook `upgrade`: one member at a time, the leader last, each only while the others have quorum.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: upgrade

- name: Upgrade the members one at a time
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Plan
      ansible.builtin.import_tasks: phases/plan.yml

    - name: Stage
      ansible.builtin.import_tasks: version/stage.yml

    - name: Apply the changes
      ansible.builtin.include_tasks: phases/apply.yml
      when: etcd_cluster__phases.apply

    - name: Verify
      ansible.builtin.import_tasks: version/verify.yml
  always:
    - name: Clean up
      ansible.builtin.import_tasks: version/clean_up.yml

    - name: Release the lease
      ansible.builtin.import_tasks: lease/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: summary/show.yml
