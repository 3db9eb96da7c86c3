---
# Writes the new files beside the live ones and tests them. No live file changes.
- name: Stage the changed files
  quorum.etcd.member_change:
    state: staged
    record: "{{ etcd_cluster__desired.change_record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ omit if ansible_check_mode else etcd_cluster__lease.holder.run_id }}"
    program: "{{ etcd_cluster__desired.binary }}"
    settings_file: "{{ etcd_cluster__desired.settings_file }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    directories: "{{ etcd_cluster__desired.directories if 'unit' in etcd_cluster__pending.parts else [] }}"
    files: "{{ lookup('quorum.etcd.role_value', 'staged_files') }}"
    secrets: "{{ lookup('quorum.etcd.role_value', 'staged_keys') }}"
    renames: "{{ lookup('quorum.etcd.role_value', 'staged_binaries') }}"
    obsolete: "{{ lookup('quorum.etcd.role_value', 'obsolete_files') }}"
  register: etcd_cluster__change
  when: etcd_cluster__pending.stage

- name: Check the staged certificates
  quorum.etcd.etcd_certificate_check:
    certificates: "{{ lookup('quorum.etcd.role_value', 'staged_certificate_checks') }}"
  when: etcd_cluster__pending.check_certificates

- name: Test the configuration with a temporary etcd
  quorum.etcd.member_preflight:
    program: "{{ etcd_cluster__desired.binary }}"
    user: "{{ etcd_cluster__options.system_user }}"
    group: "{{ etcd_cluster__options.system_group }}"
    environment: "{{ etcd_cluster__environment if 'settings' in etcd_cluster__pending.parts else omit }}"
    settings_file: "{{ etcd_cluster__desired.settings_file }}"
    client_cert: "{{ etcd_cluster__desired.pki ~ '/client.crt' if etcd_cluster__options.tls else omit }}"
    client_key: "{{ etcd_cluster__desired.pki ~ '/client.key' if etcd_cluster__options.tls else omit }}"
    service: "{{ etcd_cluster__options.service }}"
    unit: "{{ etcd_cluster__unit_text if 'unit' in etcd_cluster__pending.parts else omit }}"
    staged: "{{ etcd_cluster__change.staged }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  when: etcd_cluster__pending.test_configuration
