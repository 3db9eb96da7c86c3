---
- name: Record the initial state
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

- name: Unmount the WAL disk of one host
  ansible.builtin.import_playbook: playbooks/unmount.yml

- name: Verify that a run that would lose the WAL is refused
  ansible.builtin.import_playbook: ../shared/refused.yml
  vars:
    refused_runs:
      - variables:
          etcd_cluster_data_dir: /srv/data
          etcd_cluster_wal_dir: /srv/log
          etcd_cluster_backup_schedule: *schedule
          etcd_cluster_wipe_stale_data: true
        says: "data_lost.*etcd1 has incomplete data.*no WAL in /srv/log/wal[.] Next: Mount the disk"

- name: Mount the WAL disk again
  ansible.builtin.import_playbook: playbooks/mount.yml

- name: Move the WAL of one host by rebuilding the member
  ansible.builtin.import_playbook: quorum.etcd.replace
  vars:
    etcd_cluster_member: etcd3
    etcd_cluster_data_dir: /srv/data
    etcd_cluster_wal_dir: "{{ '/srv/other' if inventory_hostname == 'etcd3' else '/srv/log' }}"
    etcd_cluster_backup_schedule: *schedule

- name: Move the WAL of another host manually
  ansible.builtin.import_playbook: playbooks/move.yml

# The [Unit] section does not affect the process, so changing it restarts no member.
- name: Deploy
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_data_dir: /srv/data
    etcd_cluster_wal_dir: "{{ {'etcd1': '/srv/log', 'etcd2': '', 'etcd3': '/srv/other'}[inventory_hostname] }}"
    etcd_cluster_unit_settings: {Unit: {After: [chrony.service, remote-fs.target]}}
    etcd_cluster_backup_schedule: *schedule
