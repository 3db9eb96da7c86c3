---
# Restores a snapshot on fresh hosts in interrupted runs, after all hosts are lost.
- name: Stop the member of the old cluster
  hosts: etcd2
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

- name: Take a snapshot, which has every write of the previous stage
  hosts: etcd1
  gather_facts: false
  tasks:
    - name: Save the snapshot
      ansible.builtin.command: etcdctl snapshot save /root/snapshot.db
      environment: "{{ etcdctl_environment }}"
      changed_when: true

    - name: Fetch the snapshot
      ansible.builtin.fetch:
        src: /root/snapshot.db
        dest: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/"
        flat: true

- name: Simulate the loss of all hosts
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

    - name: Delete the data, the configuration and the unit
      ansible.builtin.command: >-
        rm --recursive {{ etcd_cluster_data_dir | default('/var/lib/etcd/data') }} /var/lib/quorum-etcd /etc/etcd
        /etc/systemd/system/etcd.service
      changed_when: true

    - name: Reload systemd
      ansible.builtin.systemd_service:
        daemon_reload: true

- name: Restore in interrupted runs, and verify idempotence
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    folder: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}"
    run_arguments: ["--extra-vars=etcd_cluster_restore_from={{ folder }}/snapshot.db"]
    runs:
      - {playbook: quorum.etcd.restore, killed_at: Activate the restored data}
      - {playbook: quorum.etcd.restore, killed_at: Wait until the started members}
      - {playbook: quorum.etcd.restore}
      - {playbook: quorum.etcd.restore, changes: false}
