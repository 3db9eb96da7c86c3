---
- name: Record the state before
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Mount the disks
  ansible.builtin.import_playbook: playbooks/disks.yml

- name: Create the cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_data_dir: /srv/data
    etcd_cluster_wal_dir: /srv/log
    etcd_cluster_backup_schedule: &schedule "*-*-* 03:00:00"

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Unmount the log of one host
  ansible.builtin.import_playbook: playbooks/unmount.yml

- name: Try what would lose a log
  ansible.builtin.import_playbook: playbooks/refused.yml
  vars:
    refused_runs:
      - variables:
          etcd_cluster_data_dir: /srv/data
          etcd_cluster_wal_dir: /srv/log
          etcd_cluster_wipe_stale_data: true
        says: "data_lost.*etcd1 has incomplete data.*no WAL in /srv/log/wal[.] Next: Mount the disk"
      - variables: {etcd_cluster_data_dir: /srv/data, etcd_cluster_wipe_stale_data: true}
        says: "wal_dir_changed.*is configured with the WAL directory /srv/log/wal.*Revert etcd_cluster_wal_dir"

- name: Mount it again
  ansible.builtin.import_playbook: playbooks/mount.yml

- name: Move the log of one host to another directory by a rebuild
  ansible.builtin.import_playbook: quorum.etcd.replace
  vars:
    etcd_cluster_member: etcd3
    etcd_cluster_data_dir: /srv/data
    etcd_cluster_wal_dir: "{{ '/srv/other' if inventory_hostname == 'etcd3' else '/srv/log' }}"
    etcd_cluster_backup_schedule: *schedule

- name: Move the log of another host by hand
  ansible.builtin.import_playbook: playbooks/move.yml

# The section [Unit] concerns no process: nobody is restarted for it.
- name: Deploy
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_data_dir: /srv/data
    etcd_cluster_wal_dir: "{{ {'etcd1': '/srv/log', 'etcd2': '', 'etcd3': '/srv/other'}[inventory_hostname] }}"
    etcd_cluster_unit_settings: {Unit: {After: [chrony.service, remote-fs.target]}}
    etcd_cluster_backup_schedule: *schedule
