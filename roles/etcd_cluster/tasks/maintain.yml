---
# The playbook `maintain`: frees space in full databases, disarms alarms, and defragments one member at a time.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: maintain

- name: Maintain the databases
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Inspect the reachable hosts
      ansible.builtin.import_tasks: host/inspect_reachable.yml

    - name: Take the lease
      ansible.builtin.import_tasks: lease/take.yml

    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
        expires_within_days: 0
      register: etcd_cluster__status
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"

    - name: Show the database sizes
      quorum.etcd.show:
        text: "{{ etcd_cluster__status | quorum.etcd.status_table }}"
      run_once: true

    - name: Free database space and disarm the alarms
      quorum.etcd.etcd_alarm:
        state: absent
        compact: "{{ etcd_cluster__options.compact }}"
        accept: "{{ etcd_cluster__options.accept }}"
        wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
        lease: &lease >-
          {{ omit if ansible_check_mode else {'name': hostvars[etcd_cluster__query_host].etcd_cluster__options.service,
             'directory': hostvars[etcd_cluster__query_host].etcd_cluster__lease.directory,
             'run_id': hostvars[etcd_cluster__query_host].etcd_cluster__lease.holder.run_id} }}
      register: etcd_cluster__alarms
      diff: true
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"

    # Check mode cannot know how much space a compaction would free.
    - name: Defragment the members above the threshold
      quorum.etcd.etcd_defrag:
        threshold: "{{ etcd_cluster__options.defrag_threshold }}"
        min_size: "{{ etcd_cluster__options.defrag_min_size }}"
        lease: *lease
        accept: "{{ etcd_cluster__options.accept }}"
        wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
      register: etcd_cluster__defrag
      diff: true
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"
      when: not ansible_check_mode or etcd_cluster__alarms is not changed
  always:
    - name: Release the lease
      ansible.builtin.import_tasks: lease/release.yml

- name: Report the result
  ansible.builtin.import_tasks: phases/summary.yml
