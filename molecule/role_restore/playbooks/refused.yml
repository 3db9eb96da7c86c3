---
- name: Check that unsafe restores are refused
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    folder: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}"
  tasks:
    - name: Try to restore
      ansible.builtin.import_tasks: ../../shared/refused.yml
      vars:
        refused_playbook: quorum.etcd.restore
        refused_runs:
          - variables: {etcd_cluster_restore_from: "{{ folder }}/part.db", etcd_cluster_forget: etcd}
            says: Refused [(]snapshot_damaged[)]
          - variables: {etcd_cluster_restore_from: "{{ folder }}/whole.db"}
            says: Refused [(]would_replace_data[)].* has quorum.*etcd_cluster_forget=etcd
