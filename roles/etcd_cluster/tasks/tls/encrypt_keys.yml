---
- name: Encrypt the keys of the CAs
  community.crypto.openssl_privatekey_convert:
    src_path: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__one }}.key"
    dest_path: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__one }}.key"
    dest_passphrase: "{{ etcd_cluster__ca_passphrase }}"
    format: pkcs8
    mode: "{{ etcd_cluster__ca.access.key }}"
    group: "{{ etcd_cluster__ca.access.group or omit }}"
  loop: "{{ etcd_cluster__keys_to_encrypt }}"
  loop_control:
    loop_var: etcd_cluster__one
  run_once: true
  delegate_to: "{{ etcd_cluster__options.ca_host }}"
  become: "{{ not etcd_cluster__ca_is_local }}"
  vars:
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
