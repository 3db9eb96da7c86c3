---
- name: Deploy the first members
  hosts: initial
  gather_facts: false
  become: true
  vars:
    etcd_cluster_group: initial
  roles:
    - quorum.etcd.etcd_cluster

- name: Fetch the writer's certificates
  ansible.builtin.import_playbook: ../shared/writer_certificates.yml

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_tls_writer.yml

- name: Simulate a member failure
  hosts: etcd3
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

- name: Replace etcd3 with etcd4
  ansible.builtin.import_playbook: quorum.etcd.replace
  vars:
    etcd_cluster_member: etcd3

- name: Stop the writer before the backup
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Stop the writer
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", molecule/shared/writer.py, stop]
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true

- name: Back up the cluster
  ansible.builtin.import_playbook: quorum.etcd.backup
  vars:
    etcd_cluster_backup_dir: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/lab/backups"

- name: Delete the data of all members
  hosts: etcd
  gather_facts: false
  tasks:
    - name: List the members after the replacement
      ansible.builtin.command: etcdctl member list --write-out=json
      environment: "{{ etcdctl_environment }}"
      register: listed
      changed_when: false
      failed_when: >-
        (listed.stdout | from_json).members | rejectattr('isLearner', 'defined') | map(attribute='name') | sort
        != groups.etcd | sort

    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

    - name: Delete the data
      ansible.builtin.file:
        path: /var/lib/etcd/data/member
        state: absent

- name: Restore the backup
  ansible.builtin.import_playbook: quorum.etcd.restore
  vars:
    etcd_cluster_forget: etcd
    etcd_cluster_restore_from: >-
      {{ lookup('ansible.builtin.fileglob',
                lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') ~ '/lab/backups/*.db') }}
