---
# Provides all that the moves of a deployment need. No running member changes.
- name: Download and verify the archives on the controller, if needed
  quorum.etcd.role_step: {name: install.download}
  register: etcd_cluster__downloads
  run_once: true

- name: Provide the CAs and the certificates
  ansible.builtin.include_tasks: tls/provide.yml
  when: etcd_cluster__plan.needs_certificates

- name: Install the account, the directories and the binaries, if needed
  quorum.etcd.role_step: {name: install.host}
  register: etcd_cluster__observed

- name: Plan again with the installed version
  ansible.builtin.include_tasks: phases/plan_installed.yml
  when: etcd_cluster__plan.needs_version

- name: Stage and test the changed files, if any
  quorum.etcd.role_step: {name: change.stage}
  register: etcd_cluster__change
