---
- name: Gather the etcd state of the host
  quorum.etcd.etcd_host_info:
    name: "{{ etcd_cluster__options.member_name }}"
    peer_urls: "{{ etcd_cluster__options.peer_urls }}"
    client_urls: "{{ etcd_cluster__options.client_urls }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wal_dir: "{{ etcd_cluster__log_dir if etcd_cluster__options.wal_dir else omit }}"
    service: "{{ etcd_cluster__options.service }}"
    expiry_files: "{{ etcd_cluster__certificate_files | select('match', '.*[.]crt$') | list }}"
    expires_within_days: "{{ etcd_cluster__options.renew_before_days }}"
    program: "{{ etcd_cluster__program }}"
    backup_timer: "{{ etcd_cluster__backup_timer_file }}"
    backup_dir: "{{ etcd_cluster__options.backup_host_dir }}"
    system_user: "{{ etcd_cluster__options.system_user }}"
    system_group: "{{ etcd_cluster__options.system_group }}"
    packages: "{{ etcd_cluster__held_packages }}"
    first_start_file: "{{ etcd_cluster__first_start_file }}"
    settings_file: "{{ etcd_cluster__settings_file }}"
    member_files:
      - "{{ etcd_cluster__settings_file }}"
      - "{{ etcd_cluster__unit_file }}"
      - "{{ etcd_cluster__pki }}/server.crt"
    unfinished_file: "{{ etcd_cluster__unfinished_file }}"
    settings: "{{ etcd_cluster__all_settings }}"
    environment: "{{ etcd_cluster__marks }}"
    files: >-
      {{ etcd_cluster__certificate_files
         + [etcd_cluster__settings_file, etcd_cluster__backup_settings_file, etcd_cluster__needrestart]
         + [etcd_cluster__record] + etcd_cluster__staged_release_files }}
    read: "{{ etcd_cluster__certificate_files | select('match', '.*[.]crt$') | list }}"
    raft_files: "{{ etcd_cluster__reads_raft_files }}"
    certificates: "{{ etcd_cluster__required_certificates if etcd_cluster__options.tls else [] }}"
  register: etcd_cluster__found
  vars:
    etcd_cluster__signing: "{{ (etcd_cluster__ca | default({})).signing | default({}) }}"
    etcd_cluster__required_certificates:
      - path: "{{ etcd_cluster__pki }}/server.crt"
        key: "{{ etcd_cluster__pki }}/server.key"
        names: "{{ etcd_cluster__names }}"
        renew_before_days: "{{ etcd_cluster__options.renew_before_days }}"
        ca: "{{ etcd_cluster__signing.ca | default('') }}"
        given: "{{ etcd_cluster__given_certificates[0] | default('') }}"
        given_key: "{{ etcd_cluster__given_keys[0] | default('') | hash('sha256') }}"
      - path: "{{ etcd_cluster__pki }}/peer.crt"
        key: "{{ etcd_cluster__pki }}/peer.key"
        names: "{{ etcd_cluster__names }}"
        renew_before_days: "{{ etcd_cluster__options.renew_before_days }}"
        ca: "{{ etcd_cluster__signing['peer-ca'] | default('') }}"
        given: "{{ etcd_cluster__given_certificates[1] | default('') }}"
        given_key: "{{ etcd_cluster__given_keys[1] | default('') | hash('sha256') }}"
      - path: "{{ etcd_cluster__pki }}/client.crt"
        key: "{{ etcd_cluster__pki }}/client.key"
        renew_before_days: "{{ etcd_cluster__options.renew_before_days }}"
        ca: "{{ etcd_cluster__signing.ca | default('') }}"
        given: "{{ etcd_cluster__given_certificates[2] | default('') }}"
        given_key: "{{ etcd_cluster__given_keys[2] | default('') | hash('sha256') }}"
