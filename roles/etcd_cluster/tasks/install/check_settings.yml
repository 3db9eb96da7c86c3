---
- name: Gather the release that was installed
  quorum.etcd.etcd_host_info:
    name: "{{ etcd_cluster__options.member_name }}"
    peer_urls: "{{ etcd_cluster__options.peer_urls }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    program: "{{ etcd_cluster__program }}"
  register: etcd_cluster__installed

- name: Check the settings for this release
  ansible.builtin.import_tasks: common/check_settings.yml
  vars:
    etcd_cluster__release: "{{ etcd_cluster__installed.version }}"
