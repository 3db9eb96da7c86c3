---
# Under load: rebuilds a member that lost its disk, and renews the certificates from the same CAs without a restart.
- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_tls_writer.yml

- name: Simulate a disk failure
  hosts: etcd4
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

    - name: Delete the data
      ansible.builtin.file:
        path: /var/lib/etcd/data/member
        state: absent

- name: Rebuild the member
  ansible.builtin.import_playbook: quorum.etcd.replace
  vars:
    etcd_cluster_member: etcd4

- name: Record the starts
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Record the certificates
  ansible.builtin.import_playbook: ../shared/keep_certificates.yml
  vars:
    kept: first

- name: Renew the certificates
  ansible.builtin.import_playbook: quorum.etcd.rotate_certificates
