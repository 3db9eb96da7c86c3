---
- name: Install the scheduled backup
  quorum.etcd.etcd_host_files:
    directories:
      - path: "{{ etcd_cluster__options.config_dir }}"
        group: "{{ etcd_cluster__options.system_group }}"
      - path: "{{ etcd_cluster__options.backup_host_dir }}"
        owner: "{{ etcd_cluster__options.system_user }}"
        group: "{{ etcd_cluster__options.system_group }}"
        mode: "0700"
    files: >-
      {{ etcd_cluster__backup_files + [{'path': etcd_cluster__desired.backup_config_file,
                                        'owner': etcd_cluster__options.system_user, 'mode': '0600'}] }}
    secrets: "{{ {etcd_cluster__desired.backup_config_file: etcd_cluster__backup_config_text} }}"
  register: etcd_cluster__scheduled

# No rescue section: with any_errors_fatal, every host would enter it.
- name: Start and test the scheduled backup
  when: not ansible_check_mode
  block:
    - name: Start the backup timer
      ansible.builtin.systemd_service:
        name: "{{ etcd_cluster__options.service }}-backup.timer"
        state: restarted
        enabled: true
        daemon_reload: true

    # One host at a time, because a backup puts load on the members.
    - name: Take a first backup # noqa: command-instead-of-module
      ansible.builtin.command:
        argv: [systemctl, start, "{{ etcd_cluster__options.service }}-backup.service"]
      register: etcd_cluster__result
      changed_when: true
      failed_when: false
      throttle: 1

    - name: Read the backup log
      ansible.builtin.command: >-
        journalctl --identifier {{ etcd_cluster__options.service }}-backup --lines 1 --output cat --no-pager
      register: etcd_cluster__journal
      changed_when: false
      failed_when: false
      when: etcd_cluster__result.rc != 0

    - name: Report a failed backup
      ansible.builtin.fail:
        msg: >-
          The test of the scheduled backup failed on {{ inventory_hostname }}. Everything else is done. Fix the cause
          and run the playbook again: {{ etcd_cluster__journal.stdout or etcd_cluster__result.stderr }}
      when: etcd_cluster__result.rc != 0
