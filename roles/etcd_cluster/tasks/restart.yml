---
# The playbook `restart`: one member at a time, the leader last, each only while the others have a quorum.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: restart

- name: Restart the members one at a time
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__installs_certificates: false
    etcd_cluster__restarted: >-
      {{ etcd_cluster__found_hosts | selectattr('name', 'in', etcd_cluster__options.members)
         | list if etcd_cluster__options.members else etcd_cluster__found_hosts }}
    etcd_cluster__planned_hosts: >-
      {{ etcd_cluster__restarted | map('combine', {'outdated': ['requested']}) | list
         + etcd_cluster__found_hosts | rejectattr('name', 'in', etcd_cluster__restarted | map(attribute='name'))
           | map('combine', {'outdated': []}) | list }}
  block:
    - name: Take the lease, and gather the state of the hosts
      ansible.builtin.import_tasks: common/check_and_gather.yml

    - name: Check that the members would get back in
      ansible.builtin.import_tasks: tls/require_valid.yml

    - name: Stop if a named member has no host
      ansible.builtin.fail:
        msg: >-
          etcd_cluster_members names {{ etcd_cluster__unknown_members | join(', ') }}, and the members of the group
          {{ etcd_cluster__options.group }} are {{ etcd_cluster__found_hosts | map(attribute='name') | sort
          | join(', ') }}.
      when: etcd_cluster__unknown_members | length > 0
      run_once: true
      vars:
        etcd_cluster__unknown_members: >-
          {{ etcd_cluster__options.members | difference(etcd_cluster__found_hosts | map(attribute='name')) }}

    - name: Plan the restarts
      ansible.builtin.import_tasks: common/plan_restarts.yml

    # A binary that was replaced by hand may know the settings under other names.
    - name: Stage and test the change
      ansible.builtin.import_tasks: change/stage.yml
      vars:
        etcd_cluster__parts: >-
          {{ ['settings'] if 'etcd' in etcd_cluster__found.host.outdated and etcd_cluster__is_configured else [] }}
        etcd_cluster__trust_mark: "{{ etcd_cluster__kept_trust_mark }}"
      when: etcd_cluster__options.member_name in etcd_cluster__plan.restart

    - name: Make the moves of the plan
      ansible.builtin.include_tasks: common/make_moves.yml
      when: etcd_cluster__plan.plan | length > 0 and not ansible_check_mode

    - name: Commit the change
      ansible.builtin.include_tasks: change/commit.yml
      when: etcd_cluster__change.pending | default(false)

    - name: Prove that the members can shake hands
      ansible.builtin.import_tasks: tls/prove_handshakes.yml
      when: etcd_cluster__options.tls and not ansible_check_mode
  always:
    - name: Release the lease of the cluster
      ansible.builtin.import_tasks: common/release_lease.yml
