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

- name: Read the size of the archive
  ansible.builtin.stat:
    path: "{{ etcd_cluster__options.archive }}"
    get_checksum: false
  register: etcd_cluster__stat
  delegate_to: localhost
  become: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  when: etcd_cluster__options.install_from == 'archive' and not etcd_cluster__desired.archive_is_url

- name: Report the staging failure
  quorum.etcd.role_check:
    name: download_failure
