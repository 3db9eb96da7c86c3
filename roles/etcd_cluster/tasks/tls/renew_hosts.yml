---
- name: Install the CA bundles, and the certificates of members that serve none
  ansible.builtin.include_tasks: tls/install_certificates.yml
  when: etcd_cluster__host_certificates.installs_ca or etcd_cluster__installs_leaves
  vars:
    etcd_cluster__installs_leaves: >-
      {{ etcd_cluster__host_certificates.renews and etcd_cluster__options.member_name not in etcd_cluster__rolling }}

- name: Create and stage the certificates
  ansible.builtin.include_tasks: tls/stage_certificates.yml
  when: etcd_cluster__options.member_name in etcd_cluster__rolling

- name: Renew one host at a time
  ansible.builtin.include_tasks: tls/renew_host.yml
  loop: "{{ etcd_cluster__rolling }}"
  loop_control:
    loop_var: etcd_cluster__turn
