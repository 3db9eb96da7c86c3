---
# Starts a background writer over TLS, with the certificates from writer_certificates.yml.
- name: Start a writer over TLS
  ansible.builtin.import_playbook: role_writer.yml
  vars:
    writer_files: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/lab/writer"
    writer_user: >-
      {{ {'username': 'root', 'password': etcd_cluster_root_password} if etcd_cluster_root_password | default('')
         else {} }}
    writer_endpoints: >-
      {{ groups.etcd | map('extract', hostvars, 'etcd_address')
         | map('regex_replace', '^(.*)$', 'https://\1:2379') | list }}
    writer_connection: >-
      {{ {'endpoints': writer_endpoints, 'ca_cert': writer_files ~ '/ca.crt',
          'client_cert': writer_files ~ '/client.crt', 'client_key': writer_files ~ '/client.key'}
         | combine(writer_user) }}
