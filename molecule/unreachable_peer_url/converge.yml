---
# A learner catches up over connections that it opens itself, so etcd would promote it although no member can connect
# to it.
- name: Try to join with the client port as peer URL
  hosts: etcd2
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
      register: cluster

    - name: Make the mistake and undo it, in the first run only
      when: cluster.members | length == 1
      block:
        - name: Register this host with the wrong peer URL
          quorum.etcd.etcd_member:
            name: "{{ inventory_hostname }}"
            peer_urls: "{{ [etcd_client_url] }}"
          register: registered

        - name: Start etcd with the settings that etcd_member returned
          ansible.builtin.command: etcd-start
          environment: "{{ registered.environment }}"
          changed_when: true

        - name: Verify that the promotion is refused
          quorum.etcd.etcd_member:
            name: "{{ inventory_hostname }}"
            peer_urls: "{{ [etcd_client_url] }}"
            state: promoted
            wait_timeout: 30
          register: attempt
          failed_when: attempt.refusal.code | default('none') != 'peer_url_unreachable'

        - name: List the members with etcdctl
          ansible.builtin.command: etcdctl member list -w json
          environment: "{{ etcdctl_environment }}"
          register: listed
          changed_when: false

        - name: Verify that the member is still a learner
          ansible.builtin.assert:
            that: learners | map(attribute='peerURLs') | list == [[etcd_client_url]]
          vars:
            learners: "{{ (listed.stdout | from_json).members | selectattr('isLearner', 'defined') }}"

        - name: Remove the learner
          quorum.etcd.etcd_member:
            name: "{{ inventory_hostname }}"
            peer_urls: "{{ [etcd_client_url] }}"
            state: absent

        - name: Stop etcd
          ansible.builtin.command: etcd-stop
          changed_when: true

        - name: Delete its data directory
          ansible.builtin.file:
            path: /var/lib/etcd/test
            state: absent

- name: Join with the right peer URLs, one host at a time
  hosts: etcd2,etcd3
  gather_facts: false
  serial: 1
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Join
      ansible.builtin.import_tasks: ../shared/join.yml
