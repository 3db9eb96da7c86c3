---
# Nothing but firewalls was changed so far, and in check mode nothing is. What few runs need is included: skipping it
# costs one task, and not one for each task in it.
- name: Prepare the CAs, the user, the certificates and the binaries
  ansible.builtin.include_tasks: install/prepare_host.yml
  when: >-
    etcd_cluster__exposes_ca_keys or not (etcd_cluster__found.system.group and etcd_cluster__found.system.user)
    or etcd_cluster__is_vacant or etcd_cluster__certificates_are_due or etcd_cluster__lacks_programs

- name: Stage and test the change
  ansible.builtin.import_tasks: change/stage.yml
  vars:
    etcd_cluster__parts: &parts [certificates, settings, unit]

- name: Apply the change
  ansible.builtin.include_tasks: common/install_and_move.yml
  vars:
    etcd_cluster__parts: *parts
  when: >-
    etcd_cluster__plan.plan | length > 0 or etcd_cluster__changing_hosts | length > 0 or etcd_cluster__unit_is_due
    or etcd_cluster__was_killed or etcd_cluster__schedule_is_over

- name: Prove that the members can shake hands
  ansible.builtin.import_tasks: tls/prove_handshakes.yml
  when: etcd_cluster__options.tls and not ansible_check_mode

# A restored cluster has the users of its snapshot, and authentication as it was there.
- name: Enable authentication
  ansible.builtin.include_tasks: common/enable_authentication.yml
  when:
    - etcd_cluster__root_password | length > 0
    - etcd_cluster__restored_snapshot is not defined
    - not ansible_check_mode
  run_once: true

# Last, so that the test backup runs in the final configuration and its failure leaves nothing else undone.
- name: Schedule backups
  ansible.builtin.include_tasks: install/schedule_backups.yml
  when: etcd_cluster__schedule_is_due
