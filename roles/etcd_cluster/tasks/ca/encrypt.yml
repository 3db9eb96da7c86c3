---
- name: Encrypt the CA keys
  community.crypto.openssl_privatekey_convert:
    src_path: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__item }}.key"
    dest_path: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__item }}.key"
    dest_passphrase: "{{ etcd_cluster__ca_passphrase }}"
    format: pkcs8
    mode: "{{ etcd_cluster__ca.access.key }}"
    group: "{{ etcd_cluster__ca.access.group or omit }}"
  loop: "{{ lookup('quorum.etcd.role_value', 'keys_to_encrypt') }}"
  loop_control:
    loop_var: etcd_cluster__item
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
