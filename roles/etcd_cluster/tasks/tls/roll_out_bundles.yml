---
# Members read the CAs that they trust when they start.
- name: Gather the etcd state of the host
  ansible.builtin.include_tasks: common/gather.yml

- name: Plan the certificates
  ansible.builtin.include_tasks: tls/plan_certificates.yml

- name: Plan the restarts
  ansible.builtin.include_tasks: common/plan_restarts.yml

- name: Renew the lease before the change
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Roll out the CA bundles, and the certificates that are due
  vars:
    etcd_cluster__parts: [certificates, settings, unit]
  when: etcd_cluster__certificates_are_due or etcd_cluster__plan.plan | length > 0
  block:
    - name: Issue the certificates
      ansible.builtin.include_tasks: tls/issue_certificates.yml
      when: etcd_cluster__is_private_ca and etcd_cluster__host_certificates.renews

    - name: Stage and test the change
      ansible.builtin.import_tasks: change/stage.yml

    - name: Apply the change
      ansible.builtin.import_tasks: change/apply.yml
