---
# Writes the new files beside the live ones and tests them. No live file changes.
- name: Stage and test the changed files
  quorum.etcd.member_change:
    state: staged
    record: "{{ etcd_cluster__desired.change_record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ omit if ansible_check_mode else etcd_cluster__lease.holder.run_id }}"
    program: "{{ etcd_cluster__desired.former_binary or etcd_cluster__desired.binary }}"
    settings_file: "{{ etcd_cluster__desired.settings_file }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    directories: "{{ etcd_cluster__desired.directories if 'unit' in etcd_cluster__pending.parts else [] }}"
    files: "{{ lookup('quorum.etcd.role_value', 'staged_files') }}"
    secrets: "{{ lookup('quorum.etcd.role_value', 'staged_keys') }}"
    renames: "{{ lookup('quorum.etcd.role_value', 'staged_binaries') }}"
    obsolete: "{{ lookup('quorum.etcd.role_value', 'obsolete_files') }}"
    certificates: >-
      {{ lookup('quorum.etcd.role_value', 'staged_certificate_checks')
         if etcd_cluster__pending.check_certificates else [] }}
    preflight: >-
      {{ lookup('quorum.etcd.role_value', 'preflight_options') if etcd_cluster__pending.test_configuration else omit }}
    always_test: "{{ etcd_cluster__options.member_name in etcd_cluster__plan.restart | default([]) }}"
  register: etcd_cluster__change
  when: etcd_cluster__pending.stage
