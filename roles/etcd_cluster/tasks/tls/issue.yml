---
# The CA keys never leave the CA host. Each host gets its own keys over the Ansible connection.
- name: Issue the certificates
  quorum.etcd.member_certificates:
    certificates: "{{ lookup('quorum.etcd.role_value', 'certificate_requests') }}"
    organization: "{{ etcd_cluster__options.name }}"
    days: "{{ etcd_cluster__options.certificate_days }}"
    passphrase: "{{ etcd_cluster__ca_passphrase or omit }}"
    # A key that is encrypted with ansible-vault is decrypted in memory only.
    ca_keys: >-
      {{ dict(etcd_cluster__vaulted | zip(query('ansible.builtin.file', *etcd_cluster__vaulted, rstrip=false))) }}
  register: etcd_cluster__issued
  no_log: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
    etcd_cluster__vaulted: "{{ lookup('quorum.etcd.role_value', 'vaulted_keys') }}"
