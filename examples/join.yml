---
# Makes the hosts that --limit names members of the etcd cluster, one after the other.
# On hosts of your own only the second task differs: the README shows it with systemd.
- name: Join the etcd cluster
  hosts: etcd
  serial: 1
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd:
      endpoints: "{{ endpoints }}"
  tasks:
    - name: Register the member as a learner
      quorum.etcd.etcd_member:
        name: "{{ inventory_hostname }}"
        peer_urls: "{{ peer_url }}"
      register: joining

    - name: Start etcd with the settings that the module returned
      ansible.builtin.command:
        cmd: "{{ start_etcd }}"
        creates: "{{ data_dir }}/member"
      environment: "{{ joining.environment }}"

    - name: Promote it once it has caught up
      quorum.etcd.etcd_member:
        name: "{{ inventory_hostname }}"
        peer_urls: "{{ peer_url }}"
        state: promoted
