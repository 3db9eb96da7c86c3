---
- name: Run the matrix of membership changes
  hosts: etcd1
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd:
      endpoints: "{{ groups.all | map('extract', hostvars, 'etcd_client_url') | list }}"
  vars:
    # `leads` is made the leader first. `again` removes each member and adds it again without its data.
    matrix:
      - {what: move the only member, to: [etcd2]}
      - {what: one to two, to: [etcd1, etcd2]}
      - {what: swap the roles of two, leads: etcd1, then_leads: etcd2, to: [etcd2, etcd1]}
      - {what: two new hosts for two, to: [etcd3, etcd4]}
      - {what: redeploy two in place, to: [etcd3, etcd4], again: true}
      - {what: keep one of two, to: [etcd1, etcd4]}
      - {what: two new hosts once more, to: [etcd3, etcd2]}
      - {what: one new host, to: [etcd4, etcd2]}
      - {what: keep the leader, leads: etcd4, to: [etcd4, etcd1]}
      - {what: back again, to: [etcd4, etcd2]}
      - {what: keep the follower, leads: etcd4, to: [etcd1, etcd2]}
      - {what: two to one, leads: etcd2, to: [etcd1]}
      - {what: one to two once more, to: [etcd1, etcd4]}
  tasks:
    - name: Create a single-member cluster
      ansible.builtin.import_tasks: tasks/bootstrap.yml

    - name: Apply each membership change
      ansible.builtin.include_tasks: tasks/move.yml
      loop: "{{ matrix }}"
      loop_control:
        loop_var: move
        label: "{{ move.what }}"
