---
- name: Verify the refusal while both clusters run, despite all confirmations
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Deploy
      ansible.builtin.import_tasks: ../../shared/refused.yml
      vars:
        refused_playbook: quorum.etcd.deploy
        refused_runs:
          - variables:
              etcd_cluster_group: mixed
              etcd_cluster_remove_unlisted: true
              etcd_cluster_wipe_stale_data: true
            says: Refused [(]cluster_id_mismatch[)]

- name: Stop the member of the other cluster
  hosts: other
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

- name: Verify the refusal without confirmation while one cluster is stopped
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Deploy
      ansible.builtin.import_tasks: ../../shared/refused.yml
      vars:
        refused_playbook: quorum.etcd.deploy
        refused_runs:
          - variables: {etcd_cluster_group: mixed, etcd_cluster_remove_unlisted: true}
            says: Refused [(]cluster_id_mismatch[)]
