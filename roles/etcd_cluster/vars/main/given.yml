---
# Everybody may read a certificate. So nothing else in its file gets to the hosts, such as its key.
etcd_cluster__given_certificates: >-
  {{ query('ansible.builtin.file', etcd_cluster__options.server_cert, etcd_cluster__options.peer_cert,
     etcd_cluster__options.client_cert,
           rstrip=false)
     | map('regex_findall', '-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\r?\n?') | map('join') | list
     if etcd_cluster__is_given else [] }}
etcd_cluster__given_keys: >-
  {{ query('ansible.builtin.file', etcd_cluster__options.server_key, etcd_cluster__options.peer_key,
     etcd_cluster__options.client_key,
           rstrip=false) if etcd_cluster__is_given else [] }}
