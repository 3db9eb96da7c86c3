---
# The playbook `rotate_certificates`: new keys and certificates for all hosts, and optionally new CAs.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: rotate_certificates

- name: Rotate the certificates
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Check the TLS options
      quorum.etcd.role_check:
        name: tls_options

    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Extend the expired CAs
      ansible.builtin.include_tasks: ca/extend.yml
      when: etcd_cluster__certificate_plan.expired_cas | length > 0

    - name: Replace unusable certificates
      ansible.builtin.include_tasks: tls/replace_unusable.yml
      when: etcd_cluster__certificate_plan.unusable | length > 0 and not ansible_check_mode

    - name: Check the cluster, unless check mode has left unusable certificates in place
      when: not ansible_check_mode or etcd_cluster__certificate_plan.unusable | length == 0
      block:
        # Includes every restart, so that an impossible rotation is refused before it begins.
        - name: Plan
          ansible.builtin.import_tasks: phases/plan.yml
          vars:
            etcd_cluster__whole_rotation: true

        - name: Plan the clients
          ansible.builtin.include_tasks: clients/plan.yml
          when: etcd_cluster__has_clients

        - name: Wait until all members are healthy
          quorum.etcd.etcd_gate:
            state: running
            wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
          run_once: true
          delegate_to: "{{ etcd_cluster__query_host }}"
          when: not etcd_cluster__plan.healthy

    - name: Show the planned changes
      quorum.etcd.show:
        text: "{{ lookup('quorum.etcd.role_value', 'rotation_text') or 'Nothing would be changed.' }}"
      changed_when: lookup('quorum.etcd.role_value', 'rotation_text') | length > 0
      run_once: true
      when: ansible_check_mode

    - name: Back up the cluster before the change
      ansible.builtin.include_tasks: backup/take.yml
      when:
        - etcd_cluster__options.rotate_ca and etcd_cluster__options.backup_before_change
        - etcd_cluster__certificate_plan.text | length > 0 and not etcd_cluster__certificate_plan.cut_off

    - name: Protect the CA keys
      ansible.builtin.include_tasks: ca/protect.yml
      when: etcd_cluster__pending.protect_ca

    - name: Run the rotation steps
      ansible.builtin.include_tasks: rotation/{{ etcd_cluster__step }}.yml
      loop: "{{ lookup('quorum.etcd.role_value', 'rotation_steps') }}"
      loop_control:
        loop_var: etcd_cluster__step

    - name: Verify
      ansible.builtin.import_tasks: tls/verify.yml
      when: not ansible_check_mode
  always:
    - name: Release the lease
      ansible.builtin.import_tasks: lease/release.yml

- name: Report the result
  ansible.builtin.import_tasks: phases/summary.yml
