---
# The playbook `adopt`: a deployment whose variables are discovered, and which may only restart the members.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: adopt

- name: Look for the CA keys
  ansible.builtin.import_tasks: ca/read.yml
  any_errors_fatal: true

- name: Keep the certificates, because the role cannot issue them
  ansible.builtin.include_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: adopt
    etcd_cluster__overrides: {certificates: host}
  when: lookup('quorum.etcd.role_value', 'keeps_certificates')

- name: Adopt the cluster
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Show the variables that reproduce the cluster
      quorum.etcd.inventory_variables: &variables
        directory: "{{ etcd_cluster__inventory_paths.variables if etcd_cluster__inventory_dirs | length == 1 else '' }}"
        groups: "{{ lookup('quorum.etcd.role_value', 'saved_variables').groups }}"
        hosts: "{{ lookup('quorum.etcd.role_value', 'saved_variables').hosts }}"
      check_mode: true
      diff: true
      run_once: true

    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Check that the whole group can be adopted
      quorum.etcd.role_check:
        name: adoptable_group
      run_once: true

    - name: Plan
      ansible.builtin.import_tasks: phases/plan.yml

    - name: Import the CAs
      ansible.builtin.include_tasks: ca/import.yml
      when: lookup('quorum.etcd.role_value', 'ca_imports') | length > 0 and not ansible_check_mode

    # Before the first member changes, because a converted member is no longer discovered.
    - name: Save the variables
      quorum.etcd.inventory_variables: *variables
      register: etcd_cluster__saved
      diff: false
      run_once: true

    - name: Back up the cluster before the change
      ansible.builtin.include_tasks: backup/take.yml
      when:
        - etcd_cluster__options.backup_before_change and not ansible_check_mode
        - etcd_cluster__plan.restart | length > 0

    - name: Install the prerequisites
      ansible.builtin.include_tasks: phases/install.yml
      when: etcd_cluster__phases.install

    - name: Stage
      ansible.builtin.import_tasks: phases/stage.yml

    - name: Apply the changes
      ansible.builtin.include_tasks: phases/apply.yml
      when: etcd_cluster__phases.apply

    - name: Verify
      ansible.builtin.import_tasks: phases/verify.yml
      when: not ansible_check_mode
  always:
    - name: Release the lease
      ansible.builtin.import_tasks: lease/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: summary/show.yml
