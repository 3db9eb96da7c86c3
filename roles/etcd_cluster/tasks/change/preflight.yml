---
- name: Check the new certificates
  ansible.builtin.import_tasks: tls/check_certificates.yml
  when: etcd_cluster__new_certificates.renews

- name: Test the configuration with a temporary etcd
  quorum.etcd.member_preflight:
    program: "{{ etcd_cluster__program }}"
    user: "{{ etcd_cluster__options.system_user }}"
    group: "{{ etcd_cluster__options.system_group }}"
    environment: "{{ etcd_cluster__settings_environment if 'settings' in etcd_cluster__parts else omit }}"
    settings_file: "{{ etcd_cluster__settings_file }}"
    client_cert: "{{ etcd_cluster__pki ~ '/client.crt' if etcd_cluster__options.tls else omit }}"
    client_key: "{{ etcd_cluster__pki ~ '/client.key' if etcd_cluster__options.tls else omit }}"
    service: "{{ etcd_cluster__options.service }}"
    unit: "{{ etcd_cluster__unit if 'unit' in etcd_cluster__parts else omit }}"
    staged: "{{ etcd_cluster__change.staged }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  when:
    - etcd_cluster__is_configured or 'settings' in etcd_cluster__parts
    # Check mode has only what is on the host already.
    - >-
      not ansible_check_mode
      or (etcd_cluster__is_configured and etcd_cluster__found.version is not none
          and etcd_cluster__found.system.user and etcd_cluster__found.system.group
          and not etcd_cluster__host_certificates.due)
