---
# The timer comes with the member: systemd starts and stops both together.
- name: Install what takes backups on the host
  quorum.etcd.etcd_host_files:
    directories:
      - path: "{{ etcd_cluster__options.backup_host_dir }}"
        owner: "{{ etcd_cluster__options.system_user }}"
        group: "{{ etcd_cluster__options.system_group }}"
        mode: "0700"
    files: >-
      {{ etcd_cluster__backup_files
         + [{'path': etcd_cluster__backup_settings_file, 'owner': etcd_cluster__options.system_user, 'mode': '0600'}] }}
    secrets: "{{ {etcd_cluster__backup_settings_file: etcd_cluster__backup_settings_text} }}"

- name: Start the timer of the backups
  ansible.builtin.systemd_service:
    name: "{{ etcd_cluster__backup_service }}.timer"
    state: restarted
    enabled: true
    daemon_reload: true
  when: not ansible_check_mode

# No rescue section: with any_errors_fatal, every host would enter it.
- name: Test the scheduled backup
  when: not ansible_check_mode
  block:
    # One host at a time, because a backup puts load on the members.
    - name: Take a first backup # noqa: command-instead-of-module
      ansible.builtin.command:
        argv: [systemctl, start, "{{ etcd_cluster__backup_service }}.service"]
      register: etcd_cluster__first_backup
      changed_when: true
      failed_when: false
      throttle: 1

    - name: Read its log
      ansible.builtin.command: >-
        journalctl --identifier {{ etcd_cluster__backup_service }} --lines 1 --output cat --no-pager
      register: etcd_cluster__backup_log
      changed_when: false
      failed_when: false
      when: etcd_cluster__first_backup.rc != 0

    - name: Stop if it failed
      ansible.builtin.fail:
        msg: >-
          The cluster is deployed, but the test of the scheduled backup failed on {{ inventory_hostname }}. Fix the
          cause and run quorum.etcd.deploy: {{ etcd_cluster__backup_log.stdout or etcd_cluster__first_backup.stderr }}
      when: etcd_cluster__first_backup.rc != 0
