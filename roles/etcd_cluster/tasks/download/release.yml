---
- name: Download and verify the archives on the controller
  quorum.etcd.release_archive:
    version: "{{ etcd_cluster__item.version }}"
    architecture: "{{ etcd_cluster__item.architecture }}"
    mirror: "{{ etcd_cluster__item.mirror }}"
    checksum: "{{ etcd_cluster__item.checksum }}"
    dest: "{{ etcd_cluster__item.dest }}"
  loop: "{{ lookup('quorum.etcd.role_value', 'releases') }}"
  loop_control:
    loop_var: etcd_cluster__item
    label: "{{ etcd_cluster__item.version }} {{ etcd_cluster__item.architecture }}"
  register: etcd_cluster__downloads
  run_once: true
