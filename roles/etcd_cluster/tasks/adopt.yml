---
# The playbook `adopt`: a deployment whose variables are discovered, and which may only restart the members.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: adopt

- name: Adopt the cluster
  any_errors_fatal: true
  block:
    - name: Look for the CA keys
      quorum.etcd.role_step: {name: ca.read}
      register: etcd_cluster__ca
      run_once: true

    - name: Plan the renewal of any expired certificates
      quorum.etcd.role_step: {name: expired.plan}
      register: etcd_cluster__expired
      run_once: true

    - name: Renew the expired certificates
      ansible.builtin.include_tasks: tls/renew_expired.yml
      when: etcd_cluster__expired.is_due

    - name: Take over the members, unless check mode has left them with expired certificates
      when: not (etcd_cluster__expired.is_cut_off and etcd_cluster__desired.check_mode)
      block:
        - name: Keep the certificates, because the role cannot issue them
          ansible.builtin.include_tasks: phases/options.yml
          when: lookup('quorum.etcd.role_value', 'keeps_certificates')
          vars:
            etcd_cluster__entry_point: adopt
            etcd_cluster__overrides: {certificates: host}

        - name: Show the variables that reproduce the cluster
          quorum.etcd.role_step: {name: transition.save_variables, options: {only_show: true}}
          diff: true
          run_once: true

        - name: Preflight
          ansible.builtin.import_tasks: phases/preflight.yml

        - name: Check that the whole group can be adopted
          quorum.etcd.role_step: {name: transition.require_adoptable}
          register: etcd_cluster__adoption
          run_once: true

        - name: Plan
          ansible.builtin.import_tasks: phases/plan.yml

        - name: Import the CAs
          ansible.builtin.include_tasks: tls/import_cas.yml
          when: etcd_cluster__adoption.imports_cas

        # Before the first member changes, because a converted member is no longer discovered.
        - name: Save the variables
          quorum.etcd.role_step: {name: transition.save_variables}
          register: etcd_cluster__saved
          diff: false
          run_once: true

        - name: Back up the cluster before the change
          ansible.builtin.include_tasks: phases/backup.yml
          when:
            - etcd_cluster__options.backup_before_change and not etcd_cluster__desired.check_mode
            - etcd_cluster__plan.restart | length > 0

        - name: Install the prerequisites and stage the files
          ansible.builtin.import_tasks: phases/stage.yml

        - name: Make the planned moves
          ansible.builtin.include_tasks: moves/{{ etcd_cluster__move.file }}.yml
          loop: "{{ lookup('quorum.etcd.role_value', 'moves') }}"
          loop_control:
            loop_var: etcd_cluster__move
            label: "{{ etcd_cluster__move.label }}"

    - name: Commit the change and verify the result
      quorum.etcd.role_step: {name: change.finish}
      register: etcd_cluster__history

    - name: Set up authentication, the clients and the timers
      ansible.builtin.include_tasks: phases/complete.yml
      when: not etcd_cluster__desired.check_mode and etcd_cluster__plan.needs_completion
  always:
    - name: Release the lease
      ansible.builtin.include_tasks: phases/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
