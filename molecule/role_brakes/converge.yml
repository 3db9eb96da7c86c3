---
- name: Record the initial state
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Create the cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Record settings and unit
  ansible.builtin.import_playbook: playbooks/record.yml

- name: Unmount the disk of one host
  ansible.builtin.import_playbook: playbooks/unmount.yml
  vars:
    unmounted: etcd3

- name: Deploy without the disk of one host
  ansible.builtin.import_playbook: ../shared/refused.yml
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
  ansible.builtin.import_playbook: ../shared/refused.yml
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
