---
# Everything is created where the CAs are. The keys of the CAs never leave that place; a host gets its own keys over the
# connection of Ansible.
- name: Issue the certificates of this host
  delegate_to: "{{ etcd_cluster__options.ca_host }}"
  become: "{{ not etcd_cluster__ca_is_local }}"
  vars:
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
    etcd_cluster__signer: "{{ etcd_cluster__ca.signers[etcd_cluster__one.ca] }}"
    etcd_cluster__signing_key: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__signer }}.key"
    etcd_cluster__key_is: "{{ etcd_cluster__ca['keys'][etcd_cluster__signer] }}"
  block:
    - name: Create the keys of this host
      community.crypto.openssl_privatekey_pipe:
        type: ECC
        curve: secp256r1
      loop: "{{ etcd_cluster__certificates }}"
      loop_control:
        loop_var: etcd_cluster__one
        label: "{{ etcd_cluster__one.kind }}"
      register: etcd_cluster__keys
      no_log: true

    - name: Create the requests of this host
      community.crypto.openssl_csr_pipe:
        privatekey_content: "{{ etcd_cluster__keys.results[etcd_cluster__number].privatekey }}"
        organization_name: "{{ etcd_cluster__options.name }}"
        organizational_unit_name: "{{ etcd_cluster__one.kind }}"
        subject_alt_name: "{{ etcd_cluster__one.alt_names or omit }}"
        use_common_name_for_san: false
        key_usage: [digitalSignature, keyEncipherment]
        key_usage_critical: true
        extended_key_usage: "{{ etcd_cluster__one.usage }}"
      loop: "{{ etcd_cluster__certificates }}"
      loop_control:
        loop_var: etcd_cluster__one
        index_var: etcd_cluster__number
        label: "{{ etcd_cluster__one.kind }}"
      register: etcd_cluster__requests
      no_log: true

    # By the key identifier of the CA the plan knows later which CA has signed. The clock of a host may be slow.
    # A key that is encrypted with ansible-vault is decrypted in memory only.
    - name: Sign the certificates of this host
      community.crypto.x509_certificate_pipe:
        provider: ownca
        csr_content: "{{ etcd_cluster__requests.results[etcd_cluster__number].csr }}"
        ownca_path: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__signer }}.crt"
        ownca_privatekey_path: "{{ omit if etcd_cluster__key_is == 'vault' else etcd_cluster__signing_key }}"
        ownca_privatekey_content: >-
          {{ lookup('ansible.builtin.file', etcd_cluster__signing_key, rstrip=false) if etcd_cluster__key_is == 'vault'
             else omit }}
        ownca_privatekey_passphrase: >-
          {{ etcd_cluster__ca_passphrase if etcd_cluster__key_is == 'passphrase' else omit }}
        ownca_not_before: -10m
        ownca_not_after: "+{{ etcd_cluster__options.certificate_days }}d"
        ownca_create_authority_key_identifier: true
      loop: "{{ etcd_cluster__certificates }}"
      loop_control:
        loop_var: etcd_cluster__one
        index_var: etcd_cluster__number
        label: "{{ etcd_cluster__one.kind }}"
      register: etcd_cluster__signed
