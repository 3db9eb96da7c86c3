---
- name: Read the CAs
  quorum.etcd.etcd_ca_info:
    path: "{{ etcd_cluster__options.ca_dir if etcd_cluster__desired.private_ca else omit }}"
    former_paths: "{{ etcd_cluster__former_ca_dirs }}"
    passphrase: "{{ etcd_cluster__ca_passphrase or omit }}"
    bundles: >-
      {{ omit if etcd_cluster__desired.private_ca
         else {'ca': lookup('quorum.etcd.pem', etcd_cluster__options.ca_cert, kind='bundle'),
               'peer_ca': lookup('quorum.etcd.pem', etcd_cluster__options.peer_ca_cert, kind='bundle')} }}
  register: etcd_cluster__ca
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
  when: etcd_cluster__desired.manages_tls
