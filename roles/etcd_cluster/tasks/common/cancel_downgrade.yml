---
# Works with unreachable hosts, since a member that is missing is why a downgrade does not end.
- name: Cancel the downgrade
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Gather the state of the reachable hosts
      ansible.builtin.import_tasks: common/gather_reachable.yml

    - name: Take the lease of the cluster
      ansible.builtin.import_tasks: common/take_lease.yml

    - name: Cancel the downgrade, and wait until no member says that one is on
      quorum.etcd.etcd_downgrade:
        state: cancelled
        wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
      register: etcd_cluster__cancelled
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"
      diff: true

    - name: Show who runs which release
      quorum.etcd.show:
        text: "{{ etcd_cluster__cancelled.text }}"
      run_once: true
  always:
    - name: Release the lease of the cluster
      ansible.builtin.import_tasks: common/release_lease.yml
