---
# Adds the hosts selected with --limit to the etcd cluster, one at a time. The inventory provides endpoints, peer_url,
# data_dir and start_etcd. On real hosts, replace the command with tasks that configure and start the etcd service.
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
        data_dir: "{{ data_dir }}"
      register: joining

    - name: Start etcd with the settings that the module returned
      ansible.builtin.command:
        cmd: "{{ start_etcd }}"
      environment: "{{ joining.environment }}"
      when: joining.needs_start
      changed_when: true

    - name: Promote the learner once it has caught up
      quorum.etcd.etcd_member:
        name: "{{ inventory_hostname }}"
        peer_urls: "{{ peer_url }}"
        state: promoted
