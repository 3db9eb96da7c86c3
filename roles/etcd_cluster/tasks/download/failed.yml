---
- name: Remove the staging directory
  ansible.builtin.file:
    path: "{{ etcd_cluster__desired.staging_dir }}"
    state: absent
  register: etcd_cluster__unpacked

- name: Read the free disk space
  ansible.builtin.command:
    argv: [df, --block-size=1, --output=avail, "{{ etcd_cluster__options.program_dir }}"]
  register: etcd_cluster__df
  changed_when: false
  failed_when: false

- name: Report the staging failure
  quorum.etcd.role_check:
    name: download_failure
