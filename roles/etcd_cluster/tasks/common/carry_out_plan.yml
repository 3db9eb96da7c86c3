---
# Nothing but firewalls was changed so far, and in check mode nothing is. What few runs need is included: skipping it
# costs one task, and not one for each task in it.
- name: Protect the private CAs, create the user, and install and renew the certificates
  ansible.builtin.include_tasks: install/prepare_host.yml
  when: >-
    etcd_cluster__exposes_ca_keys or not (etcd_cluster__found.system.group and etcd_cluster__found.system.user)
    or (etcd_cluster__certificate_plan | default({})).hosts | default([]) | selectattr('due') | length > 0

# Before the program: a package may start the unit that it finds, and must find the one of the role.
- name: Write the settings and the unit
  ansible.builtin.import_tasks: install/settings_and_unit.yml
  vars:
    etcd_cluster__all_settings: "{{ etcd_cluster__options.evaluated.etcd_cluster__all_settings }}"
    etcd_cluster__unit_mark: "{{ etcd_cluster__options.evaluated.etcd_cluster__unit_mark }}"
  when: not ansible_check_mode or etcd_cluster__is_configured

- name: Enable the unit, install etcd, make the moves of the plan, and schedule backups
  ansible.builtin.include_tasks: common/install_and_move.yml
  when: >-
    etcd_cluster__unit_is_due or etcd_cluster__was_killed or etcd_cluster__schedule_is_due
    or etcd_cluster__schedule_is_over
    or (not ansible_check_mode and (etcd_cluster__plan.plan | length > 0 or etcd_cluster__lacks_programs))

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
