---
# The playbook `remove`: removes one member, and stops its etcd if the host is reachable.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: remove

- name: Remove a member
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Inspect the reachable hosts
      ansible.builtin.import_tasks: host/inspect_reachable.yml

    - name: Take the lease
      ansible.builtin.import_tasks: lease/take.yml

    # The removal reports any error.
    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
        expires_within_days: 0
      register: etcd_cluster__status
      failed_when: false
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"

    - name: Report the units that stop with the member
      quorum.etcd.show:
        text: >-
          These units on {{ inventory_hostname }} depend on etcd, and stay stopped once the member is removed:
          {{ etcd_cluster__observed.service.dependents | join(', ') }}
      when:
        - etcd_cluster__options.member_name == etcd_cluster__options.member
        - etcd_cluster__observed.service.dependents | default([]) | length > 0

    - name: Drain the member
      ansible.builtin.include_tasks: removal/drain.yml
      when: not ansible_check_mode and lookup('quorum.etcd.role_value', 'leaving_member').is_healthy

    - name: Remove the member {{ etcd_cluster__options.member }}
      quorum.etcd.etcd_member:
        name: "{{ lookup('quorum.etcd.role_value', 'leaving_member').name or omit }}"
        member_id: "{{ lookup('quorum.etcd.role_value', 'leaving_member').id or omit }}"
        state: absent
        accept: "{{ etcd_cluster__options.accept }}"
        wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
      register: etcd_cluster__removal
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"

    - name: Verify that the host is no longer a member
      quorum.etcd.role_check:
        name: removed_member
      run_once: true

    - name: Decommission the host
      when:
        - etcd_cluster__options.member_name == etcd_cluster__options.member
        - etcd_cluster__observed.service is defined
      block:
        - name: Stop and disable the service
          ansible.builtin.import_tasks: host/stop.yml

        # The timer of a unit stops with that unit.
        - name: Remove the scheduled backup
          ansible.builtin.include_tasks: backup/unschedule.yml
          when: etcd_cluster__observed.backups is not none and not etcd_cluster__desired.unit

        - name: Wipe the data
          ansible.builtin.include_tasks: host/wipe.yml
          when: etcd_cluster__options.wipe_stale_data and not ansible_check_mode

    - name: Show the changes to the clients
      ansible.builtin.include_tasks: clients/inspect.yml
      vars:
        etcd_cluster__show_clients: true
      when: etcd_cluster__has_clients and ansible_check_mode

    - name: Update the clients
      ansible.builtin.include_tasks: clients/update.yml
      when: etcd_cluster__has_clients and not ansible_check_mode
  always:
    - name: Release the lease
      ansible.builtin.import_tasks: lease/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: summary/show.yml
