---
- name: Change the cluster
  block:
    - name: Take the lease
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/take.yml"

    - name: Plan while holding the lease
      ansible.builtin.include_tasks: deploy/plan.yml
      when: not lookup('quorum.etcd.role_value', 'plan_is_current')

    - name: Check and apply the plan
      when: etcd_cluster__certificate_plan.cut_off | default('') == ''
      block:
        - name: Check the plan
          ansible.builtin.import_tasks: "{{ role_path }}/tasks/plan/check.yml"

        - name: Plan the clients
          ansible.builtin.include_tasks: clients/plan.yml
          when: etcd_cluster__has_clients

        - name: Install the prerequisites
          ansible.builtin.include_tasks: phases/install.yml
          when: etcd_cluster__phases.install

        - name: Stage
          ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/stage.yml"

        - name: Apply the plan
          ansible.builtin.include_tasks: phases/apply.yml
          when: etcd_cluster__phases.apply

        - name: Verify
          ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/verify.yml"
  always:
    - name: Release the lease
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/release.yml"
