---
- name: Isolate one member
  hosts: etcd3
  gather_facts: false
  tasks:
    - name: Drop packets from the other members
      ansible.builtin.command: "iptables -w -A INPUT -p tcp -s {{ hostvars[item].etcd_address }} -j DROP"
      loop: [etcd1, etcd2]
      changed_when: false

- name: Query the minority partition
  hosts: etcd3
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection | combine({'endpoints': [etcd_client_url], 'request_timeout': 2}) }}"
  tasks:
    - name: Wait until the member reports the loss of quorum
      quorum.etcd.etcd_cluster_info:
      register: cluster
      until: not cluster.has_quorum
      retries: 30
      delay: 1

    - name: Verify that a change without quorum is refused
      quorum.etcd.etcd_member:
        name: etcd1
        state: absent
      register: attempt
      failed_when: attempt.refusal.code | default('none') != 'no_quorum'

- name: Query the majority partition
  hosts: etcd1
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection | combine({'endpoints': [etcd_client_url], 'request_timeout': 2}) }}"
  tasks:
    - name: Wait for a leader
      quorum.etcd.etcd_cluster_info:
      register: cluster
      until: cluster.has_quorum
      retries: 30
      delay: 1

    - name: Verify the reported health and fault tolerance
      ansible.builtin.assert:
        that:
          - cluster.has_quorum
          - not cluster.healthy
          - cluster.quorum.voters == 3
          - cluster.quorum.healthy == 2
          - cluster.quorum.fault_tolerance == 0

    - name: Verify that removing a healthy member is refused
      quorum.etcd.etcd_member:
        name: etcd2
        state: absent
      register: attempt
      failed_when: attempt.refusal.code | default('none') != 'would_lose_quorum'

    - name: Verify that the isolated member can be removed
      quorum.etcd.etcd_member:
        name: etcd3
        state: absent
      check_mode: true
      register: removal
      changed_when: false
      failed_when: removal.plan | map(attribute='action') | list != ['remove']

- name: Heal the partition
  hosts: etcd3
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Flush the firewall rules
      ansible.builtin.command: iptables -w -F INPUT
      changed_when: false

    - name: Wait until all members are healthy
      quorum.etcd.etcd_cluster_info:
      register: cluster
      until: cluster.healthy
      retries: 30
      delay: 1
