---
- name: Record the initial state
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Create the cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Record settings and unit
  ansible.builtin.import_playbook: playbooks/record.yml

- name: Verify that invalid variables are refused
  ansible.builtin.import_playbook: playbooks/refused.yml
  vars:
    refused_runs:
      # Refused regardless of the confirmation variables.
      - variables:
          etcd_cluster_data_dir: /var/lib/etcd/other
          etcd_cluster_wipe_stale_data: true
          etcd_cluster_forget: etcd
        says: "data_dir_changed.*runs with the data directory /var/lib/etcd/data"
      - variables: {etcd_cluster_settings: {data-dir: /x, quota-backend-byte: 1}, etcd_cluster_service: a b}
        says: >-
          (?s)(?=.*etcd_cluster_service is 'a b')(?=.*Use etcd_cluster_data_dir instead)(?=.*Did you mean
          quota-backend-bytes)
      # No etcd version supports both settings.
      - variables: {etcd_cluster_settings: {enable-v2: true, max-learners: 2}}
        says: sets (max-learners, which was added|enable-v2, which)

- name: Unmount the disk of one host
  ansible.builtin.import_playbook: playbooks/unmount.yml
  vars:
    unmounted: etcd3

- name: Deploy without the disk of one host
  ansible.builtin.import_playbook: playbooks/refused.yml
  vars:
    refused_runs:
      # Confirming a new cluster does not confirm discarding a member of a running one.
      - variables:
          etcd_cluster_remove_unlisted: true
          etcd_cluster_wipe_stale_data: true
          etcd_cluster_forget: etcd
        says: "data_lost.*etcd3 was a member before"

- name: Unmount the disks of all hosts
  ansible.builtin.import_playbook: playbooks/unmount.yml
  vars:
    unmounted: etcd1:etcd2

- name: Deploy without any disk
  ansible.builtin.import_playbook: playbooks/refused.yml
  vars:
    refused_runs:
      - variables: {etcd_cluster_forget: etdc, etcd_cluster_wipe_stale_data: true, etcd_cluster_accept: [data_lost]}
        says: "data_lost.*etcd1, etcd2, etcd3 were members before.*etcd_cluster_forget=etcd"

- name: Check that nothing was changed
  ansible.builtin.import_playbook: playbooks/compare.yml

- name: Mount the disks again
  ansible.builtin.import_playbook: playbooks/mount.yml

- name: Deploy
  ansible.builtin.import_playbook: quorum.etcd.deploy
