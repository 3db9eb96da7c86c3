---
# The playbook `plan`: shows what `deploy` would do.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: "{{ etcd_cluster__alias | default('plan') }}"

- name: Plan the deployment
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Report the certificates that prevent planning
      quorum.etcd.show:
        text: "{{ etcd_cluster__certificate_plan.cut_off }}"
      changed_when: true
      run_once: true
      when: etcd_cluster__certificate_plan.cut_off | default('') != ''

    - name: Show the plan
      when: etcd_cluster__certificate_plan.cut_off | default('') == ''
      block:
        - name: Plan
          ansible.builtin.import_tasks: phases/plan.yml

        - name: Plan the clients
          ansible.builtin.include_tasks: clients/plan.yml
          when: etcd_cluster__has_clients

        # A plan with changes is shown as a diff.
        - name: Report that there is nothing to do
          quorum.etcd.show:
            text: "{{ etcd_cluster__plan.text }}"
          run_once: true
          when:
            - etcd_cluster__plan is not changed and etcd_cluster__authentication is not changed
            - >-
              [etcd_cluster__client_states | default({}), etcd_cluster__roles | default({}),
               etcd_cluster__users | default({})] | select('changed') | list | length == 0

- name: Show the summary
  ansible.builtin.import_tasks: summary/show.yml
