---
# Nobody accepts a certificate that has expired, or that does not belong to its key. Where no member has a better one,
# nobody can query the cluster before this. etcd reads the new ones at the next connection, but needs a restart for
# a CA that has expired.
- name: Replace the certificates of members that nobody accepts
  when: etcd_cluster__options.member_name in etcd_cluster__certificate_plan.unusable
  vars:
    etcd_cluster__restarts_for_ca: >-
      {{ etcd_cluster__options.member_name in etcd_cluster__certificate_plan.restart_together }}
  block:
    - name: Issue the certificates
      ansible.builtin.include_tasks: tls/issue_certificates.yml
      when: etcd_cluster__is_private_ca and etcd_cluster__host_certificates.renews

    - name: Read the current settings
      ansible.builtin.slurp:
        src: "{{ etcd_cluster__settings_file }}"
      register: etcd_cluster__live_settings
      no_log: true
      when: etcd_cluster__restarts_for_ca and etcd_cluster__is_configured

    # Only the trust mark changes. Other new settings wait for the cluster plan and its rolling restart.
    - name: Stage and test the change
      ansible.builtin.import_tasks: change/stage.yml
      vars:
        etcd_cluster__parts: >-
          {{ ['certificates'] + ([] if etcd_cluster__live_settings is skipped else ['trust_mark']) }}
        etcd_cluster__marked_settings: >-
          {{ etcd_cluster__settings
             | combine({'content': etcd_cluster__live_settings.content | b64decode
                        | regex_replace('(?m)(?<=^QUORUM_ETCD_TRUST=")[0-9a-f]*', etcd_cluster__ca.trust_mark)}) }}

    - name: Restart the members together, because a CA has expired
      ansible.builtin.include_tasks: change/start.yml
      vars:
        etcd_cluster__restart_when: if_changed
      when: etcd_cluster__restarts_for_ca

    - name: Commit the change
      ansible.builtin.include_tasks: change/commit.yml
      when: etcd_cluster__change.pending | default(false)

- name: Renew the lease after the change
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Gather the etcd state of the host again
  ansible.builtin.import_tasks: common/gather.yml

- name: Plan the certificates again
  ansible.builtin.import_tasks: tls/plan_certificates.yml
