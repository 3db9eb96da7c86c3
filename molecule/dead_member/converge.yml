---
- name: Try to add a fourth member while one is dead
  hosts: new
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
      when: groups.former[0] in cluster.members | map(attribute='name')

    - name: Verify that the dead member does not count as promoted
      quorum.etcd.etcd_member:
        name: "{{ groups.former[0] }}"
        state: promoted
        wait_timeout: 1
      register: promotion
      failed_when: promotion.refusal.code | default('none') != 'member_unhealthy'
      when: attempt is not skipped

    - name: Verify that a removal under another name is refused while the member is down
      quorum.etcd.etcd_member:
        name: name-of-its-host
        state: absent
      register: removal
      failed_when: removal.refusal.code | default('none') != ('none' if attempt is skipped else 'member_may_remain')

    - name: List the members with etcdctl
      ansible.builtin.command: etcdctl member list
      environment:
        ETCDCTL_ENDPOINTS: "{{ hostvars[groups.initial | difference(groups.former) | first].etcd_endpoint }}"
      register: listed
      changed_when: false

    - name: Verify that the refused member was not added
      ansible.builtin.assert:
        that:
          - listed.stdout_lines | length == 3
          - attempt is skipped or etcd_peer_url not in listed.stdout

- name: Remove the dead member, then add the new one
  hosts: new
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Remove the dead member
      quorum.etcd.etcd_member:
        name: "{{ groups.former[0] }}"
        state: absent

    - name: Join
      ansible.builtin.import_tasks: ../shared/join.yml
