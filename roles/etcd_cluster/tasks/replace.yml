---
# The playbook `replace`: replaces a member with a new host of the group, or rebuilds it on the same host.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: replace

- name: Replace a member
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Plan
      ansible.builtin.import_tasks: phases/plan.yml

    - name: Plan the clients
      ansible.builtin.include_tasks: clients/plan.yml
      when: etcd_cluster__has_clients

    - name: Install the prerequisites
      ansible.builtin.include_tasks: phases/install.yml
      when: etcd_cluster__phases.install

    - name: Stage
      ansible.builtin.import_tasks: phases/stage.yml

    - name: Apply the changes
      ansible.builtin.include_tasks: phases/apply.yml
      when: etcd_cluster__phases.apply

    - name: Verify
      ansible.builtin.import_tasks: phases/verify.yml
  always:
    - name: Release the lease
      ansible.builtin.import_tasks: lease/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: summary/show.yml
