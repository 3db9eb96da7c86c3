---
- name: Unpack the archive into the staging directory
  quorum.etcd.member_binaries:
    archive: "{{ lookup('quorum.etcd.role_value', 'archive').path }}"
    checksum: "{{ lookup('quorum.etcd.role_value', 'archive').checksum }}"
    staging_dir: "{{ etcd_cluster__desired.staging_dir }}"
    version: "{{ etcd_cluster__desired.archive_version }}"
  register: etcd_cluster__unpacked
