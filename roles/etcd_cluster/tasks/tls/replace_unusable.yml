---
# Nobody accepts a certificate that has expired, or that does not belong to its key. Where no member has a better one,
# nobody can query the cluster before this. etcd reads the new ones at the next connection.
- name: Replace the certificates of members that nobody accepts
  when: etcd_cluster__options.member_name in etcd_cluster__certificate_plan.unusable
  block:
    - name: Install the CA bundles
      ansible.builtin.include_tasks: tls/install_bundles.yml

    - name: Create, stage and check the certificates
      ansible.builtin.include_tasks: tls/stage_certificates.yml

    - name: Install the certificates
      ansible.builtin.include_tasks: tls/use_staged_certificates.yml

- name: Gather the etcd state of the host again
  ansible.builtin.import_tasks: common/gather.yml

- name: Plan the certificates again
  ansible.builtin.import_tasks: tls/plan_certificates.yml
