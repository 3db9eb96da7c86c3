---
# A certificate that has expired or does not match its key is replaced before the plan, which must query the cluster.
# etcd reads the new one at the next connection. Only an expired CA needs a restart.
- name: Replace the unusable certificates
  when: etcd_cluster__options.member_name in etcd_cluster__certificate_plan.unusable
  vars:
    etcd_cluster__certificates_only: true
  block:
    - name: Issue the certificates
      ansible.builtin.include_tasks: tls/issue.yml
      when: etcd_cluster__pending.issue_certificates

    - name: Read the current settings
      ansible.builtin.slurp:
        src: "{{ etcd_cluster__desired.settings_file }}"
      register: etcd_cluster__live_settings
      no_log: true
      when:
        - etcd_cluster__options.member_name in etcd_cluster__certificate_plan.restart_together
        - etcd_cluster__observed.files[etcd_cluster__desired.settings_file] is not none

    - name: Stage
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/stage.yml"
      vars:
        etcd_cluster__live_settings_text: "{{ etcd_cluster__live_settings.content | default('') | b64decode }}"

    - name: Restart the members together, because a CA has expired
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/start.yml"
      vars:
        etcd_cluster__restart_when: if_changed
      when: etcd_cluster__options.member_name in etcd_cluster__certificate_plan.restart_together

    - name: Record the changes
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/summary/record.yml"

    - name: Commit the change
      quorum.etcd.member_change:
        state: committed
        record: "{{ etcd_cluster__desired.change_record }}"
        service: "{{ etcd_cluster__options.service }}"
        run_id: "{{ etcd_cluster__lease.holder.run_id }}"
        wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
      register: etcd_cluster__change
      when: etcd_cluster__change.pending | default(false)

- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Inspect the hosts again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect.yml"

- name: Plan the certificates again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/tls/plan.yml"
