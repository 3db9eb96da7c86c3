---
- name: Switch signing to the new CAs
  ansible.builtin.include_tasks: tls/enter_stage.yml
  vars:
    etcd_cluster__from: new-trusted
    etcd_cluster__to: new-signing

- name: Gather the etcd state of the host
  ansible.builtin.include_tasks: common/gather.yml

- name: Plan the certificates
  ansible.builtin.include_tasks: tls/plan_certificates.yml

- name: Renew the certificates of one host at a time
  ansible.builtin.include_tasks: tls/renew_hosts.yml
