---
# The playbook `rotate_certificates`: new keys and certificates for all hosts, and optionally new CAs.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: rotate_certificates

- name: Rotate the certificates
  any_errors_fatal: true
  block:
    - name: Check the TLS options
      quorum.etcd.role_step: {name: hosts.require_tls}

    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Replace the lost CAs first, because a member has no usable certificate
      ansible.builtin.include_tasks: rotation/switch_first.yml
      when:
        - etcd_cluster__checked.certificates.keyless.cut_off | default([]) | length > 0
        - not etcd_cluster__desired.check_mode

    - name: Extend the expired CAs
      ansible.builtin.include_tasks: rotation/extend_ca.yml
      when: etcd_cluster__checked.certificates.expired_cas | length > 0

    - name: Replace unusable certificates
      ansible.builtin.include_tasks: tls/replace_unusable.yml
      when: etcd_cluster__checked.certificates.unusable | length > 0 and not etcd_cluster__desired.check_mode

    # Includes every restart, so that an impossible rotation is refused before it begins.
    - name: Plan, unless check mode has left unusable certificates in place
      ansible.builtin.import_tasks: phases/plan.yml
      vars:
        etcd_cluster__whole_rotation: true
      when: not etcd_cluster__desired.check_mode or etcd_cluster__checked.certificates.unusable | length == 0

    - name: Wait until all members are healthy, and select the stages
      quorum.etcd.role_step: {name: transition.plan_rotation}
      register: etcd_cluster__rotation
      run_once: true

    - name: Back up the cluster before the change
      ansible.builtin.include_tasks: phases/backup.yml
      when: etcd_cluster__rotation.back_up

    - name: Protect the CA keys, if needed
      quorum.etcd.role_step: {name: ca.protect}
      register: etcd_cluster__ca
      run_once: true

    - name: Create new CAs
      ansible.builtin.include_tasks: rotation/create_ca.yml
      when: etcd_cluster__rotation.create_ca

    - name: Install the CA bundles
      ansible.builtin.include_tasks: rotation/roll_out.yml
      when: etcd_cluster__rotation.roll_out

    - name: Sign with the new CAs
      ansible.builtin.include_tasks: rotation/switch_ca.yml
      when: etcd_cluster__rotation.switch_ca

    - name: Renew the certificates
      ansible.builtin.include_tasks: rotation/renew.yml
      when: etcd_cluster__rotation.renew

    - name: Replace the old CAs
      ansible.builtin.include_tasks: rotation/replace_ca.yml
      when: etcd_cluster__rotation.replace_ca

    - name: Install the CA bundles without the old CAs
      ansible.builtin.include_tasks: rotation/roll_out.yml
      when: etcd_cluster__rotation.replace_ca

    - name: Verify any TLS connections and release the lease
      quorum.etcd.role_step: {name: change.verify_tls}
  always:
    - name: Release the lease
      ansible.builtin.include_tasks: phases/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
