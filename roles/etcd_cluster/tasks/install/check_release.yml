---
# Before anything, even a crash, can start it as a member.
- name: Gather the release of the program
  quorum.etcd.etcd_host_info:
    name: "{{ etcd_cluster__options.member_name }}"
    peer_urls: "{{ etcd_cluster__options.peer_urls }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    program: "{{ etcd_cluster__checked_program | default(etcd_cluster__program) }}"
  register: etcd_cluster__checked

- name: Stop if the program is another release
  ansible.builtin.fail:
    msg: >-
      {{ etcd_cluster__checked_program | default(etcd_cluster__program) }} is
      {{ 'etcd ' ~ etcd_cluster__checked.version if etcd_cluster__checked.version else 'not an etcd' }}, and etcd
      {{ etcd_cluster__upgrade_to }} was requested. {{ etcd_cluster__options.member_name }} was not restarted.
      {{ etcd_cluster__next_steps[etcd_cluster__options.install_from] }}
  when: etcd_cluster__checked.version is not quorum.etcd.same_release(etcd_cluster__upgrade_to)
  vars:
    etcd_cluster__next_steps:
      package: Set etcd_cluster_packages to the packages of that release.
      archive: Set etcd_cluster_archive to the archive of that release.
      present: Install that release there, or let the role install it (etcd_cluster_install_from).
