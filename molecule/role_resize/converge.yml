---
- name: Start with one member
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_group: one

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Grow to five
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_group: five

- name: Shrink to three
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_group: three
    etcd_cluster_remove_unlisted: true

- name: Verify that moving the cluster without endpoints is refused
  ansible.builtin.import_playbook: ../shared/refused.yml
  vars:
    refused_runs:
      - variables: {etcd_cluster_remove_unlisted: true, etcd_cluster_wipe_stale_data: true}
        says: member_removed.*etcd_cluster_endpoints

- name: Move the cluster to a host that has the stale data of a removed member
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    # No host in the group is a current member.
    etcd_cluster_endpoints: ["http://{{ hostvars.etcd1.etcd_address }}:2379"]
    etcd_cluster_remove_unlisted: true
    etcd_cluster_wipe_stale_data: true
