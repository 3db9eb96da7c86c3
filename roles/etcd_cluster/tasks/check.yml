---
# The playbook `check`: fails if the cluster needs attention.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: check

- name: Check the cluster
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__findings: >-
      {{ lookup('quorum.etcd.role_value', 'cluster_status') | quorum.etcd.cluster_findings(
           lookup('quorum.etcd.role_value', 'host_results'),
           etcd_cluster__group.unreachable,
           etcd_cluster__group.host_of.values() | map('extract', hostvars, 'etcd_cluster__handshakes')
             | select('defined') | list,
           etcd_cluster__options.backup_dir | default(''),
           lookup('quorum.etcd.role_value', 'data_findings')
             + lookup('quorum.etcd.role_value', 'client_findings')
             + lookup('quorum.etcd.role_value', 'dependent_findings'),
           foreign=etcd_cluster__group.is_foreign) }}
  block:
    - name: Inspect the reachable hosts
      ansible.builtin.import_tasks: host/inspect_reachable.yml

    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
        expires_within_days: 0
        desired_members: "{{ etcd_cluster__group.members }}"
      register: etcd_cluster__status
      failed_when: false
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"

    - name: Verify TLS connections between the healthy members
      ansible.builtin.import_tasks: tls/verify.yml
      when: lookup('quorum.etcd.role_value', 'handshakes') | length > 0

    - name: Inspect the clients
      ansible.builtin.include_tasks: clients/inspect.yml
      when: etcd_cluster__has_clients

    - name: Show the findings
      quorum.etcd.show:
        text: "{{ etcd_cluster__findings.text }}"
      run_once: true
      when: etcd_cluster__findings.failures | length == 0

    - name: Fail if the cluster needs attention
      ansible.builtin.fail:
        msg: "{{ etcd_cluster__findings.text }}"
      run_once: true
      when: etcd_cluster__findings.failures | length > 0
