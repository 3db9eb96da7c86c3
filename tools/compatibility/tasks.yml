---
# Smoke test for a managed node's Python version. Each host has its own single-member cluster.
- name: Change a cluster from each host
  hosts: all
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd:
      endpoints: "{{ endpoints }}"
  tasks:
    - name: Inspect a data directory
      quorum.etcd.etcd_data_dir_info:
        data_dir: "{{ folder }}/data"

    - name: Add a member as a learner
      quorum.etcd.etcd_member: &added
        name: n2
        peer_urls: ["{{ peer_url }}"]
        learner: true
      register: joined

    - name: Add the member again
      quorum.etcd.etcd_member: *added
      register: repeated

    - name: Remove the member
      quorum.etcd.etcd_member:
        name: n2
        peer_urls: ["{{ peer_url }}"]
        state: absent

    - name: Take a snapshot, and verify it
      quorum.etcd.etcd_snapshot:
        dest: "{{ folder }}/snapshot.db"

    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
      register: cluster

    - name: Verify the results
      ansible.builtin.assert:
        that:
          - joined is changed
          - repeated is not changed
          - cluster.members | length == 1
          - cluster.healthy
