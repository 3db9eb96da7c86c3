---
# In etcd_cluster__new_ca_dir.
- name: Create private CAs
  run_once: true
  delegate_to: "{{ etcd_cluster__options.ca_host }}"
  become: "{{ not etcd_cluster__ca_is_local }}"
  vars:
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
  block:
    - name: Create the directory of the CAs
      ansible.builtin.file:
        path: "{{ etcd_cluster__new_ca_dir }}"
        state: directory
        mode: "{{ etcd_cluster__ca.access.directory }}"
        group: "{{ etcd_cluster__ca.access.group or omit }}"

    # Only the first time: who deletes it wants the CAs in git.
    - name: Have git ignore the CAs
      ansible.builtin.copy:
        content: "*\n"
        dest: "{{ etcd_cluster__options.ca_dir }}/.gitignore"
        mode: "0644"
      when: not etcd_cluster__ca.exists

    - name: Create the keys of the CAs
      community.crypto.openssl_privatekey:
        path: "{{ etcd_cluster__new_ca_dir }}/{{ etcd_cluster__one }}.key"
        type: ECC
        curve: secp256r1
        passphrase: "{{ etcd_cluster__ca_passphrase or omit }}"
        cipher: "{{ 'auto' if etcd_cluster__ca_passphrase else omit }}"
        # The older format derives the key from the passphrase too easily.
        format: "{{ 'pkcs8' if etcd_cluster__ca_passphrase else omit }}"
        format_mismatch: convert
        mode: "{{ etcd_cluster__ca.access.key }}"
        group: "{{ etcd_cluster__ca.access.group or omit }}"
      loop: "{{ etcd_cluster__cas }}"
      loop_control:
        loop_var: etcd_cluster__one

    - name: Create the requests of the CAs
      community.crypto.openssl_csr_pipe:
        privatekey_path: "{{ etcd_cluster__new_ca_dir }}/{{ etcd_cluster__one }}.key"
        privatekey_passphrase: "{{ etcd_cluster__ca_passphrase or omit }}"
        organization_name: "{{ etcd_cluster__options.name }}"
        common_name: "{{ etcd_cluster__options.name }} {{ etcd_cluster__one }}"
        use_common_name_for_san: false
        basic_constraints: ['CA:TRUE']
        basic_constraints_critical: true
        key_usage: [keyCertSign, cRLSign]
        key_usage_critical: true
      loop: "{{ etcd_cluster__cas }}"
      loop_control:
        loop_var: etcd_cluster__one
      register: etcd_cluster__ca_requests

    # Old and new CAs have the same name. The key identifier tells them apart.
    - name: Sign the certificates of the CAs
      community.crypto.x509_certificate:
        path: "{{ etcd_cluster__new_ca_dir }}/{{ etcd_cluster__one }}.crt"
        provider: selfsigned
        csr_content: "{{ etcd_cluster__ca_requests.results[etcd_cluster__number].csr }}"
        privatekey_path: "{{ etcd_cluster__new_ca_dir }}/{{ etcd_cluster__one }}.key"
        privatekey_passphrase: "{{ etcd_cluster__ca_passphrase or omit }}"
        selfsigned_not_before: -10m
        selfsigned_not_after: "+{{ etcd_cluster__options.ca_days }}d"
        selfsigned_create_subject_key_identifier: always_create
        mode: "0644"
      loop: "{{ etcd_cluster__cas }}"
      loop_control:
        loop_var: etcd_cluster__one
        index_var: etcd_cluster__number
