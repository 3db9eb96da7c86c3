---
# The playbook `remove`: removes one member, and stops its etcd if the host is reachable.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: remove

- name: Remove a member
  block:
    - name: Inspect the reachable hosts
      ansible.builtin.import_tasks: phases/examine_reachable.yml

    - name: Take the lease
      ansible.builtin.import_tasks: phases/lease.yml

    - name: Query the cluster
      quorum.etcd.role_step: {name: reports.query}
      register: etcd_cluster__status
      run_once: true

    - name: Check that the member can be removed, if it is running
      quorum.etcd.role_step: {name: removal.check}
      register: etcd_cluster__removal
      run_once: true

    - name: Plan the wipe, if requested
      quorum.etcd.role_step: {name: removal.plan_wipe}
      register: etcd_cluster__disposal
      run_once: true

    - name: Take the member off the clients
      ansible.builtin.include_tasks: moves/update_clients.yml
      when: etcd_cluster__has_clients and etcd_cluster__removal.members is defined
      vars:
        etcd_cluster__draining: true

    - name: Stop the member before its removal, if that is safe
      quorum.etcd.role_step: {name: removal.stop_first}
      any_errors_fatal: true

    - name: Remove the member {{ etcd_cluster__options.member }}
      quorum.etcd.role_step: {name: removal.remove}
      register: etcd_cluster__removal
      run_once: true

    - name: Stop and disable the member's service, if it is on this host
      quorum.etcd.role_step: {name: removal.decommission}
      register: etcd_cluster__wiped

    - name: Update the endpoints of etcdctl.sh, if needed
      quorum.etcd.role_step: {name: removal.update_script}

    - name: Show the changes to the clients
      quorum.etcd.role_step: {name: clients.inspect, options: {show: true}}
      loop: "{{ lookup('quorum.etcd.role_value', 'client_targets') if etcd_cluster__desired.check_mode else [] }}"
      loop_control:
        loop_var: etcd_cluster__client
        label: "{{ etcd_cluster__client.label }}"
      diff: true
      ignore_unreachable: true
      run_once: true

    - name: Update the clients
      ansible.builtin.include_tasks: moves/update_clients.yml
      when: etcd_cluster__has_clients and not etcd_cluster__desired.check_mode

    - name: Delete the secrets and timers on the host that leaves, if it is reachable
      quorum.etcd.role_step: {name: former_hosts.clean}
      register: etcd_cluster__retired
      run_once: true
  always:
    - name: Release the lease
      ansible.builtin.include_tasks: phases/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
