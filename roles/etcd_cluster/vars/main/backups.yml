---
# Backups that the hosts take by themselves: a timer, a service, a program of this collection, and its settings.
etcd_cluster__backup_service: "{{ etcd_cluster__options.service }}-backup"
etcd_cluster__backup_timer_file: /etc/systemd/system/{{ etcd_cluster__backup_service }}.timer
etcd_cluster__backup_program: "{{ lookup('quorum.etcd.backup_program') }}"
etcd_cluster__backup_program_file: "{{ etcd_cluster__options.config_dir }}/backup.pyz"
etcd_cluster__backup_settings_file: "{{ etcd_cluster__options.config_dir }}/backup.conf"
# The settings are the last file to be replaced, and tell all others, so that they alone are compared.
etcd_cluster__backup_files:
  - path: "{{ etcd_cluster__backup_program_file }}"
    program: "{{ etcd_cluster__backup_program }}"
  - path: /etc/systemd/system/{{ etcd_cluster__backup_service }}.service
    content: "{{ lookup('ansible.builtin.template', 'backup.service.j2') }}"
  - path: "{{ etcd_cluster__backup_timer_file }}"
    content: "{{ lookup('ansible.builtin.template', 'backup.timer.j2') }}"
etcd_cluster__backup_settings: >-
  {{ {'directory': etcd_cluster__options.backup_host_dir, 'keep': etcd_cluster__options.backup_keep,
      'keep_days': etcd_cluster__options.backup_keep_days, 'connection': etcd_cluster__backup_connection,
      'stall_timeout': etcd_cluster__options.stall_timeout,
      'rehearse_with': etcd_cluster__program if etcd_cluster__options.backup_rehearse else '',
      'member_paths': [etcd_cluster__options.data_dir, etcd_cluster__options.wal_dir] | select | list,
      'offsite_command': etcd_cluster__options.backup_host_offsite_command,
      'offsite_timeout': etcd_cluster__options.backup_offsite_timeout,
      'files': etcd_cluster__backup_files | to_json | hash('sha256')} }}
# With authentication, etcd's gateway rejects a certificate with a common name, which a server certificate may have.
# The client certificate has none, and the unit passes its key on standard input.
etcd_cluster__backup_connection: >-
  {{ {'endpoints': etcd_cluster__connection.endpoints,
      'request_timeout': [etcd_cluster__options.request_timeout, 30] | max}
     | combine({'ca_cert': etcd_cluster__pki ~ '/ca.crt',
                'client_cert': etcd_cluster__pki ~ ('/client.crt' if etcd_cluster__root_password else '/server.crt'),
                'client_key': '-' if etcd_cluster__root_password else etcd_cluster__pki ~ '/server.key'}
               if etcd_cluster__options.tls else {},
               {'username': 'root', 'password': etcd_cluster__root_password} if etcd_cluster__root_password else {}) }}
etcd_cluster__backup_settings_text: "{{ lookup('ansible.builtin.template', 'backup.conf.j2') }}"
# The text is looked up by its name, since a template evaluates all that it names itself, also without a schedule.
etcd_cluster__schedule_is_due: >-
  {{ etcd_cluster__options.backup_schedule | length > 0
     and (not (etcd_cluster__found.backups or {'active': false}).active
          or not etcd_cluster__found.backups.working
          or etcd_cluster__found.files[etcd_cluster__backup_settings_file]
             != lookup('ansible.builtin.vars', 'etcd_cluster__backup_settings_text') | hash('sha256')) }}
etcd_cluster__schedule_is_over: >-
  {{ not etcd_cluster__options.backup_schedule and etcd_cluster__found.backups is not none }}

# For the text at the end of a run.
etcd_cluster__backup_text: >-
  {{ 'This run has backed up the cluster to ' ~ etcd_cluster__backup.path ~ '.' if etcd_cluster__backup is defined
     else '' }}

# A snapshot that is restored lies there until its member is ready. The unit deletes it then.
etcd_cluster__copied_snapshot: "{{ etcd_cluster__options.data_dir }}/restore.snapshot"
