---
# The playbook `rotate_certificates`: new keys and certificates for every host now, and new CAs with
# etcd_cluster_rotate_ca.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: rotate_certificates

- name: Renew the certificates
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__renew: "{{ 'ca' if etcd_cluster__options.rotate_ca else 'all' }}"
    # All are healthy by then, also those that were not when the plan was made.
    etcd_cluster__rolling: "{{ (etcd_cluster__certificate_plan | default({})).rolling | default([]) }}"
  block:
    - name: Stop if there are no certificates to renew
      ansible.builtin.fail:
        msg: The members run without TLS (etcd_cluster_tls is false), so there are no certificates to renew.
      when: not etcd_cluster__options.tls

    - name: Stop if the CAs are not private
      ansible.builtin.fail:
        msg: >-
          The role can only replace private CAs, and these certificates are given. Replace their CAs in three runs, as
          the guide says.
      when: etcd_cluster__is_given and etcd_cluster__options.rotate_ca

    - name: Take the lease, and gather the state of the hosts
      ansible.builtin.import_tasks: common/check_and_gather.yml

    - name: Extend the expired CAs
      ansible.builtin.include_tasks: tls/extend_ca.yml
      when: etcd_cluster__certificate_plan.expired_cas | length > 0

    - name: Replace the unusable certificates and CA bundles
      ansible.builtin.include_tasks: tls/replace_unusable.yml
      when: etcd_cluster__certificate_plan.unusable | length > 0 and not ansible_check_mode

    # The plan has every rolling restart, so that an impossible rotation is refused before it begins.
    - name: Check the cluster, unless check mode has left unusable certificates in place
      when: not ansible_check_mode or etcd_cluster__certificate_plan.unusable | length == 0
      block:
        - name: Plan the restarts
          ansible.builtin.import_tasks: common/plan_restarts.yml
          vars:
            etcd_cluster__planned_hosts: "{{ etcd_cluster__certificate_plan.planned_hosts }}"

        - name: Stop if a member without a host would be cut off
          ansible.builtin.fail:
            msg: >-
              {{ etcd_cluster__plan.unlisted | map(attribute='name') | join(', ') }} has no host in the group, so it
              would not get the new CAs. Put its host into the group, or remove the member.
          when: etcd_cluster__options.rotate_ca and etcd_cluster__plan.unlisted | length > 0
          run_once: true

        - name: Wait until all members are healthy
          quorum.etcd.etcd_gate:
            state: running
            wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
          run_once: true
          delegate_to: "{{ etcd_cluster__query_host }}"

    - name: Show what would be done
      quorum.etcd.show:
        text: >-
          {{ etcd_cluster__certificate_plan.cut_off ~ etcd_cluster__certificate_plan.text
             or 'Nothing would be changed.' }}
      changed_when: etcd_cluster__is_cut_off or etcd_cluster__certificate_plan.text | length > 0
      run_once: true
      when: ansible_check_mode

    - name: Back up the cluster before the change
      ansible.builtin.include_tasks: common/take_backup.yml
      when: >-
        etcd_cluster__options.rotate_ca and etcd_cluster__options.backup_before_change
        and etcd_cluster__certificate_plan.text | length > 0 and not etcd_cluster__is_cut_off

    - name: Protect the private CAs
      ansible.builtin.include_tasks: tls/protect_ca.yml
      when: etcd_cluster__exposes_ca_keys

    - name: Replace the CAs
      ansible.builtin.include_tasks: tls/rotate_ca.yml
      when: etcd_cluster__options.rotate_ca and not ansible_check_mode

    # A private CA that was extended needs a rolling restart too.
    - name: Renew the certificates of one host at a time
      ansible.builtin.include_tasks: >-
        {{ 'tls/roll_out_bundles.yml' if etcd_cluster__is_given or etcd_cluster__plan.plan | length > 0
           else 'tls/renew_hosts.yml' }}
      when: not etcd_cluster__options.rotate_ca and not ansible_check_mode

    - name: Prove that the members can shake hands
      ansible.builtin.import_tasks: tls/prove_handshakes.yml
      when: not ansible_check_mode

    - name: Show where the backup is
      quorum.etcd.show:
        text: "{{ etcd_cluster__backup_text }}"
      run_once: true
      when: etcd_cluster__options.rotate_ca and etcd_cluster__backup is defined
  always:
    - name: Release the lease of the cluster
      ansible.builtin.import_tasks: common/release_lease.yml
