---
- name: Issue the certificates
  ansible.builtin.include_tasks: tls/issue_certificates.yml
  when: etcd_cluster__is_private_ca and etcd_cluster__host_certificates.renews

- name: Stage and test the change
  ansible.builtin.import_tasks: change/stage.yml
  vars:
    etcd_cluster__parts: [certificates]

- name: Activate the certificates
  ansible.builtin.import_tasks: tls/activate_certificates.yml

- name: Commit the change
  ansible.builtin.include_tasks: change/commit.yml
  when: etcd_cluster__change.pending | default(false)
