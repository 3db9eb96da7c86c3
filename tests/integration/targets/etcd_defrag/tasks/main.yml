---
- name: The database of a single voter
  module_defaults:
    group/quorum.etcd.etcd: "{{ setup_etcd_cluster.connection }}"
    quorum.etcd.etcd_defrag:
      min_size: 0
  block:
    - name: Write a value, replace it with nothing, and drop the history
      ansible.builtin.uri:
        url: "{{ setup_etcd_cluster.connection.endpoints[0] }}/v3/kv/{{ item.call }}"
        method: POST
        body_format: json
        body: "{{ item.body }}"
      loop:
        - {call: put, body: {key: a2V5, value: "{{ ('x' * 500000) | b64encode }}"}}
        - {call: put, body: {key: a2V5}}
        - {call: compaction, body: {revision: 3, physical: true}}
        # Deleted pages count as free only after a later commit.
        - {call: put, body: {key: a2V5}}
        - {call: compaction, body: {revision: 4, physical: true}}
      loop_control:
        label: "{{ item.call }}"

    - name: Defragment the database once there is room in it, which would stop writes for a moment
      quorum.etcd.etcd_defrag:
      register: refused
      failed_when: refused.refusal.code | default('') != 'would_stop_writes'
      until: refused is not failed
      retries: 10
      delay: 1

    - name: Accept that, in check mode
      quorum.etcd.etcd_defrag: {accept: [would_stop_writes]}
      check_mode: true
      register: planned

    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
      register: cluster

    - name: Accept it
      quorum.etcd.etcd_defrag: {accept: [would_stop_writes]}
      register: first

    - name: Defragment the database again
      quorum.etcd.etcd_defrag:
      register: again

    - name: Only the first real run has changed something
      ansible.builtin.assert:
        that:
          - planned is changed and planned.defragmented == []
          - first is changed and first.defragmented[0].before == cluster.members[0].db_size
          - again is not changed
