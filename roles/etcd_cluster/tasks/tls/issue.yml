---
# The CA keys never leave the CA host. Each host gets its own keys over the Ansible connection.
- name: Issue the certificates
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
  block:
    - name: Create the private keys
      community.crypto.openssl_privatekey_pipe:
        type: ECC
        curve: secp256r1
      loop: &requests "{{ lookup('quorum.etcd.role_value', 'certificate_requests') }}"
      loop_control: &each_request
        loop_var: etcd_cluster__item
        index_var: etcd_cluster__index
        label: "{{ etcd_cluster__item.label }}"
      register: etcd_cluster__keys
      no_log: true

    - name: Create the signing requests
      community.crypto.openssl_csr_pipe:
        privatekey_content: "{{ etcd_cluster__keys.results[etcd_cluster__index].privatekey }}"
        organization_name: "{{ etcd_cluster__options.name }}"
        organizational_unit_name: "{{ etcd_cluster__item.kind }}"
        common_name: "{{ etcd_cluster__item.common_name or omit }}"
        subject_alt_name: "{{ etcd_cluster__item.alt_names or omit }}"
        use_common_name_for_san: false
        key_usage: [digitalSignature, keyEncipherment]
        key_usage_critical: true
        extended_key_usage: "{{ etcd_cluster__item.usage }}"
      loop: *requests
      loop_control: *each_request
      register: etcd_cluster__requests
      no_log: true

    - name: Sign the certificates
      community.crypto.x509_certificate_pipe:
        provider: ownca
        csr_content: "{{ etcd_cluster__requests.results[etcd_cluster__index].csr }}"
        ownca_path: "{{ etcd_cluster__item.ca_cert }}"
        ownca_privatekey_path: "{{ omit if etcd_cluster__item.protection == 'vault' else etcd_cluster__item.ca_key }}"
        # A key that is encrypted with ansible-vault is decrypted in memory only.
        ownca_privatekey_content: >-
          {{ lookup('ansible.builtin.file', etcd_cluster__item.ca_key, rstrip=false)
             if etcd_cluster__item.protection == 'vault' else omit }}
        ownca_privatekey_passphrase: >-
          {{ etcd_cluster__ca_passphrase if etcd_cluster__item.protection == 'passphrase' else omit }}
        # The clock of a host may be behind.
        ownca_not_before: -10m
        ownca_not_after: "+{{ etcd_cluster__options.certificate_days }}d"
        # Later plans identify the issuer by it.
        ownca_create_authority_key_identifier: true
      loop: *requests
      loop_control: *each_request
      register: etcd_cluster__signed
