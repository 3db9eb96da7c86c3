---
# Nobody accepts a certificate that has expired, or that does not belong to its key. Where no member has a better one,
# nobody can query the cluster before this. etcd reads the new ones at the next connection.
- name: Replace the certificates of members that nobody accepts
  when: etcd_cluster__options.member_name in etcd_cluster__certificate_plan.unusable
  block:
    - name: Issue the certificates
      ansible.builtin.include_tasks: tls/issue_certificates.yml
      when: etcd_cluster__is_private_ca and etcd_cluster__host_certificates.renews

    - name: Stage and test the change
      ansible.builtin.import_tasks: change/stage.yml
      vars:
        etcd_cluster__parts: [certificates]

    - name: Commit the change
      ansible.builtin.include_tasks: change/commit.yml
      when: etcd_cluster__change.pending | default(false)

- name: Gather the etcd state of the host again
  ansible.builtin.import_tasks: common/gather.yml

- name: Plan the certificates again
  ansible.builtin.import_tasks: tls/plan_certificates.yml
