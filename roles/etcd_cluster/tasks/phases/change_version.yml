---
- name: Change the version of one member at a time
  any_errors_fatal: true
  block:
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

    - name: Download and verify the archives on the controller, if needed
      quorum.etcd.role_step: {name: install.download}
      register: etcd_cluster__downloads
      run_once: true

    - name: Stage and test the new version
      quorum.etcd.role_step: {name: install.stage_version}
      register: etcd_cluster__change

    - name: Back up the cluster before the change
      ansible.builtin.include_tasks: phases/backup.yml
      when: etcd_cluster__options.backup_before_change and etcd_cluster__plan.plan | length > 0

    - name: Make the planned moves
      ansible.builtin.include_tasks: moves/{{ etcd_cluster__move.file }}.yml
      loop: "{{ lookup('quorum.etcd.role_value', 'moves') }}"
      loop_control:
        loop_var: etcd_cluster__move
        label: "{{ etcd_cluster__move.label }}"

    - name: Verify that all members run the new version
      quorum.etcd.role_step: {name: plan.verify_version}
      register: etcd_cluster__verified
      run_once: true

    - name: Verify any TLS connections and release the lease
      quorum.etcd.role_step: {name: change.finish}
      register: etcd_cluster__history
  always:
    - name: Release the lease
      ansible.builtin.include_tasks: phases/release.yml
