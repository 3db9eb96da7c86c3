---
# Creates both CAs in etcd_cluster__new_ca_dir.
- name: Create the CAs
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
  block:
    - name: Create the CA directory
      ansible.builtin.file:
        path: "{{ etcd_cluster__new_ca_dir }}"
        state: directory
        mode: "{{ etcd_cluster__ca.access.directory }}"
        group: "{{ etcd_cluster__ca.access.group or omit }}"

    # Only once, so that the user can delete the file to keep the CAs in Git.
    - name: Exclude the CAs from Git
      ansible.builtin.copy:
        content: "*\n"
        dest: "{{ etcd_cluster__options.ca_dir }}/.gitignore"
        mode: "0644"
      when: not etcd_cluster__ca.exists

    - name: Create the CA keys
      community.crypto.openssl_privatekey:
        path: "{{ etcd_cluster__new_ca_dir }}/{{ etcd_cluster__item }}.key"
        type: ECC
        curve: secp256r1
        passphrase: "{{ etcd_cluster__ca_passphrase or omit }}"
        cipher: "{{ 'auto' if etcd_cluster__ca_passphrase else omit }}"
        # The traditional format has a weak key derivation function.
        format: "{{ 'pkcs8' if etcd_cluster__ca_passphrase else omit }}"
        format_mismatch: convert
        mode: "{{ etcd_cluster__ca.access.key }}"
        group: "{{ etcd_cluster__ca.access.group or omit }}"
      loop: &cas [ca, peer-ca]
      loop_control: &each_ca
        loop_var: etcd_cluster__item
        index_var: etcd_cluster__index

    - name: Create the CA signing requests
      community.crypto.openssl_csr_pipe:
        privatekey_path: "{{ etcd_cluster__new_ca_dir }}/{{ etcd_cluster__item }}.key"
        privatekey_passphrase: "{{ etcd_cluster__ca_passphrase or omit }}"
        organization_name: "{{ etcd_cluster__options.name }}"
        common_name: "{{ etcd_cluster__options.name }} {{ etcd_cluster__item }}"
        use_common_name_for_san: false
        basic_constraints: ['CA:TRUE']
        basic_constraints_critical: true
        key_usage: [keyCertSign, cRLSign]
        key_usage_critical: true
      loop: *cas
      loop_control: *each_ca
      register: etcd_cluster__ca_requests

    # Old and new CAs have the same subject. The key identifier distinguishes them.
    - name: Sign the CA certificates
      community.crypto.x509_certificate:
        path: "{{ etcd_cluster__new_ca_dir }}/{{ etcd_cluster__item }}.crt"
        provider: selfsigned
        csr_content: "{{ etcd_cluster__ca_requests.results[etcd_cluster__index].csr }}"
        privatekey_path: "{{ etcd_cluster__new_ca_dir }}/{{ etcd_cluster__item }}.key"
        privatekey_passphrase: "{{ etcd_cluster__ca_passphrase or omit }}"
        selfsigned_not_before: -10m
        selfsigned_not_after: "+{{ etcd_cluster__options.ca_days }}d"
        selfsigned_create_subject_key_identifier: always_create
        mode: "0644"
      loop: *cas
      loop_control: *each_ca

- name: Read the CAs again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/ca/read.yml"
