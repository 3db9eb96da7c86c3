---
- name: Parse variables that are given as text
  quorum.etcd.role_options:
    entry_point: status
  register: options
  vars:
    etcd_cluster_tls: "y"
    etcd_cluster_members: a,b
    # Rules out the etcd processes of other tests.
    etcd_cluster_data_dir: /srv/no-etcd
    etcd_cluster_root_password: sesame
    etcd_cluster_ca_passphrase: ""

- name: The values are typed, and the password is not returned
  ansible.builtin.assert:
    that:
      - options is not changed
      - options.tls is true
      - options.members == ['a', 'b']
      - "'sesame' not in options | to_json"
