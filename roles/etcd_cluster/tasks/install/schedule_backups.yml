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

# Not on all hosts at once, since it is work for the members.
- name: Prove that the host can take backups
  when: not ansible_check_mode
  throttle: 1
  block:
    - name: Take a first backup
      ansible.builtin.systemd_service:
        name: "{{ etcd_cluster__backup_service }}"
        state: started
  rescue:
    - name: Read its log
      ansible.builtin.command: >-
        journalctl --identifier {{ etcd_cluster__backup_service }} --lines 1 --output cat --no-pager
      register: etcd_cluster__backup_log
      changed_when: false
      failed_when: false

    - name: Stop if it failed
      ansible.builtin.fail:
        msg: >-
          The cluster is deployed, and its first scheduled backup failed: {{ etcd_cluster__backup_log.stdout }}
