---
- name: Try to add a fourth member while one is dead
  hosts: etcd4
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
      register: cluster

    - name: Verify that the operation is refused
      quorum.etcd.etcd_member:
        name: "{{ inventory_hostname }}"
        peer_urls: "{{ [etcd_peer_url] }}"
      register: attempt
      failed_when: attempt.refusal.code | default('none') != 'would_lose_quorum'
      when: "'etcd3' in cluster.members | map(attribute='name')"

    - name: List the members with etcdctl
      ansible.builtin.command: etcdctl member list
      environment: "{{ etcdctl_environment }}"
      register: listed
      changed_when: false

    - name: Verify that the refused member was not added
      ansible.builtin.assert:
        that:
          - listed.stdout_lines | length == 3
          - attempt is skipped or etcd_peer_url not in listed.stdout

- name: Remove the dead member, then add the new one
  hosts: etcd4
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Remove the dead member
      quorum.etcd.etcd_member:
        name: etcd3
        state: absent

    - name: Join
      ansible.builtin.import_tasks: ../shared/join.yml
