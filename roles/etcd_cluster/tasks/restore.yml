---
# The playbook `restore`: creates a new cluster from a snapshot on the hosts of the group.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: restore

- name: Restore the cluster from a snapshot
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Verify the snapshot
      quorum.etcd.etcd_snapshot:
        dest: "{{ etcd_cluster__options.restore_from }}"
        state: verified
        max_size: "{{ etcd_cluster__options.restore_max_size }}"
        skip_hash_check: "{{ etcd_cluster__options.restore_skip_hash_check }}"
      register: etcd_cluster__snapshot
      run_once: true
      delegate_to: localhost
      vars:
        ansible_connection: quorum.etcd.controller
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Provide the binary of a static pod
      ansible.builtin.include_tasks: foreign/copy_binary.yml
      when: etcd_cluster__desired.image | length > 0 and not etcd_cluster__desired.read_only

    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Plan
      ansible.builtin.import_tasks: phases/plan.yml

    - name: Back up the current cluster
      ansible.builtin.include_tasks: backup/take.yml
      when:
        - etcd_cluster__options.backup_before_change and not ansible_check_mode
        - etcd_cluster__plan.restore | length > 0 and etcd_cluster__pending.has_quorum

    - name: Install the prerequisites
      ansible.builtin.include_tasks: phases/install.yml
      when: etcd_cluster__phases.install

    - name: Stage
      ansible.builtin.import_tasks: phases/stage.yml

    - name: Apply the changes
      ansible.builtin.include_tasks: phases/apply.yml
      when: etcd_cluster__phases.apply

    - name: Finish the restore of another tool's cluster
      ansible.builtin.include_tasks: foreign/finish_restore.yml
      when: etcd_cluster__desired.is_foreign and not etcd_cluster__desired.read_only

    - name: Verify
      ansible.builtin.import_tasks: phases/verify.yml
  always:
    - name: Release the lease
      ansible.builtin.import_tasks: lease/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: summary/show.yml
