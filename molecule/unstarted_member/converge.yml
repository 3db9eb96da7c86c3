---
- name: Crash in the middle of a join
  hosts: etcd4
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Register the member without starting it
      quorum.etcd.etcd_member:
        name: "{{ inventory_hostname }}"
        peer_urls: "{{ [etcd_peer_url] }}"

- name: Join
  hosts: etcd4
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
      register: cluster

    - name: Check that another member has to wait
      quorum.etcd.etcd_member:
        name: etcd5
        peer_urls: [http://192.0.2.5:2380]
        wait_timeout: 1
      check_mode: true
      register: other
      failed_when: other.refusal.code | default('none') != 'another_learner'
      when: cluster.members | selectattr('is_learner') | length > 0

    - name: Join
      ansible.builtin.import_tasks: ../shared/join.yml

    - name: Check that the crashed join was completed
      ansible.builtin.assert:
        that: registered is not changed
