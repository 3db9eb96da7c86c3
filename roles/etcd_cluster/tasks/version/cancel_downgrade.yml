---
# Works with unreachable hosts, because a missing member is the usual reason why a downgrade cannot finish.
- name: Cancel the downgrade
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Inspect the reachable hosts
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect_reachable.yml"

    - name: Take the lease
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/take.yml"

    - name: Cancel the downgrade and wait for all members
      quorum.etcd.etcd_downgrade:
        state: cancelled
        wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
      register: etcd_cluster__cancelled
      diff: true
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"

    - name: Show the member versions
      quorum.etcd.show:
        text: "{{ etcd_cluster__cancelled.text }}"
      run_once: true
  always:
    - name: Release the lease
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/release.yml"
