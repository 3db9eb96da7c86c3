---
- name: Protect the private CAs
  ansible.builtin.include_tasks: tls/protect_ca.yml
  when: etcd_cluster__exposes_ca_keys
  run_once: true

# Before the settings, which name the files of the certificates.
- name: Create the user and the group
  ansible.builtin.import_tasks: install/create_user.yml
  when: not ansible_check_mode or etcd_cluster__is_configured

- name: Create the directories of a host without data
  quorum.etcd.etcd_host_files:
    directories: "{{ etcd_cluster__directories }}"
    files: ["{{ etcd_cluster__unfinished }}"]
  when: etcd_cluster__is_vacant and not ansible_check_mode

- name: Prepare the certificates
  ansible.builtin.include_tasks: tls/prepare_certificates.yml
  when: etcd_cluster__is_private_ca and etcd_cluster__certificates_are_due and not ansible_check_mode

- name: Install etcd where it is missing
  ansible.builtin.include_tasks: install/install_missing.yml
  when: not ansible_check_mode and etcd_cluster__lacks_programs
