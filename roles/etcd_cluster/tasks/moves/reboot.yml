---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Prepare the host
  when: inventory_hostname == etcd_cluster__move.host and etcd_cluster__options.before_reboot_tasks | length > 0
  module_defaults: &local_connection
    group/quorum.etcd.etcd: "{{ lookup('quorum.etcd.role_value', 'local_connection') }}"
  block:
    # The hook may stop etcd, for example by updating a package.
    - name: Wait until the cluster can spare {{ etcd_cluster__move.name }}
      quorum.etcd.etcd_gate: &stoppable
        state: stoppable
        name: "{{ etcd_cluster__move.name }}"
        accept: "{{ etcd_cluster__options.accept }}"
        wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"

    - name: Run the tasks before the reboot
      ansible.builtin.include_tasks: "{{ etcd_cluster__options.before_reboot_tasks }}"

- name: Renew the lease after the hook
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Reboot the host
  when: inventory_hostname == etcd_cluster__move.host
  module_defaults:
    <<: *local_connection
    ansible.builtin.reboot: "{{ etcd_cluster__options.reboot_options }}"
  block:
    - name: Wait until the others keep quorum without {{ etcd_cluster__move.name }}
      quorum.etcd.etcd_gate: *stoppable

    - name: Record the units that depend on etcd
      quorum.etcd.member_service:
        state: dependents_recorded
        service: "{{ etcd_cluster__options.service }}"
      when: lookup('quorum.etcd.role_value', 'has_dependents')

    - name: Reboot {{ etcd_cluster__move.name }}
      ansible.builtin.reboot:

    # The reboot has cleared it.
    - name: Restore the lease
      quorum.etcd.etcd_host_lease:
        name: "{{ etcd_cluster__options.service }}"
        state: renewed
        ttl: "{{ etcd_cluster__desired.lease_ttl }}"

    - name: Start a unit that is not enabled
      ansible.builtin.include_tasks: foreign/start.yml
      when: etcd_cluster__desired.unit | length > 0 and not etcd_cluster__observed.service.enabled

    - name: Wait for the return of {{ etcd_cluster__move.name }}
      quorum.etcd.etcd_gate:
        state: running
        name: "{{ etcd_cluster__move.name }}"
        wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
        stall_timeout: "{{ etcd_cluster__options.stall_timeout }}"

    - name: Start the units that depend on etcd
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/dependents.yml"

    - name: Run the tasks after the reboot
      ansible.builtin.include_tasks: "{{ etcd_cluster__options.after_reboot_tasks }}"
      when: etcd_cluster__options.after_reboot_tasks | length > 0
