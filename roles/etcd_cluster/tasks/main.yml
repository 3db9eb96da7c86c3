---
# The playbook `deploy`. Other entry points are built from the same phases.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: main

- name: Deploy the cluster
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Replace unusable certificates
      ansible.builtin.include_tasks: tls/replace_unusable.yml
      when: etcd_cluster__certificate_plan.unusable | default([]) | length > 0 and not ansible_check_mode

    - name: Report the certificates that prevent planning
      quorum.etcd.show:
        text: "{{ etcd_cluster__certificate_plan.cut_off }}"
      changed_when: true
      run_once: true
      when: etcd_cluster__certificate_plan.cut_off | default('') != ''

    - name: Plan and apply the changes
      when: etcd_cluster__certificate_plan.cut_off | default('') == ''
      block:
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
