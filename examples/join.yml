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
      register: joining

    - name: Inspect the data directory
      quorum.etcd.etcd_data_dir_info:
        data_dir: "{{ data_dir }}"
      register: disk
      when: not joining.member.healthy

    - name: Refuse to start a member that has lost its data
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname }} is already member {{ joining.member.id }}, but its data is not in {{ data_dir }}.
          If it is elsewhere, correct data_dir. Otherwise remove the old member first
          (remove.yml -e member={{ inventory_hostname }}), and join with an empty data directory.
      when:
        - joining.member.started and not joining.member.healthy
        - disk.directory.member_id != joining.member.id

    - name: Start etcd with the settings that the module returned
      ansible.builtin.command:
        cmd: "{{ start_etcd }}"
      environment: "{{ joining.environment }}"
      when: not joining.member.healthy and not disk.directory.in_use
      changed_when: true

    - name: Promote the learner once it has caught up
      quorum.etcd.etcd_member:
        name: "{{ inventory_hostname }}"
        peer_urls: "{{ peer_url }}"
        state: promoted
