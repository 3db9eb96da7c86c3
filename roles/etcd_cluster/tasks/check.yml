---
# The playbook `check`: for monitoring. It ends well, or it fails with everything on which somebody has to act.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: check

- name: Check the etcd cluster of the group
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Gather the state of the reachable hosts
      ansible.builtin.import_tasks: common/gather_reachable.yml

    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
        expires_within_days: 0
        desired_members: >-
          {{ dict(etcd_cluster__found_hosts | map(attribute='name') | zip(etcd_cluster__found_hosts
             | map(attribute='peer_urls'))) | dict2items(key_name='name', value_name='peer_urls') }}
      register: etcd_cluster__status
      failed_when: false
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"

    # Of a member that is not healthy the query has told everything.
    - name: Shake hands with the healthy members
      ansible.builtin.import_tasks: tls/prove_handshakes.yml
      when: >-
        etcd_cluster__options.tls
        and etcd_cluster__options.member_name in etcd_cluster__proven_hosts | map(attribute='name')
      vars:
        etcd_cluster__collects_failures: true
        etcd_cluster__proven_hosts: >-
          {{ etcd_cluster__found_hosts
             | selectattr('name', 'in', etcd_cluster__status.members | default([]) | selectattr('healthy')
                                        | map(attribute='name') | list) | list }}

    - name: Show that all is well
      quorum.etcd.show:
        text: "{{ etcd_cluster__findings.text }}"
      run_once: true
      when: etcd_cluster__findings.failures | length == 0
      vars: &findings
        etcd_cluster__findings: >-
          {{ etcd_cluster__status
             | quorum.etcd.cluster_findings(
                 etcd_cluster__reached | map(attribute='etcd_cluster__found') | list,
                 groups[etcd_cluster__options.group]
                   | reject('in', etcd_cluster__reached | map(attribute='inventory_hostname') | list) | list,
                 etcd_cluster__reached | selectattr('etcd_cluster__handshakes', 'defined')
                   | map(attribute='etcd_cluster__handshakes') | list,
                 etcd_cluster__options.backup_dir | default('')) }}

    - name: Stop if somebody has to act
      ansible.builtin.fail:
        msg: "{{ etcd_cluster__findings.text }}"
      run_once: true
      when: etcd_cluster__findings.failures | length > 0
      vars: *findings
