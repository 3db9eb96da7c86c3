---
# Certificates are world-readable on the hosts, so the lookup removes everything else in their files, such as a key.
etcd_cluster__given_certificates: >-
  {{ query('quorum.etcd.pem', etcd_cluster__options.server_cert, etcd_cluster__options.peer_cert,
           etcd_cluster__options.client_cert, kind='certificate') if etcd_cluster__is_given else [] }}
etcd_cluster__given_keys: >-
  {{ query('quorum.etcd.pem', etcd_cluster__options.server_key, etcd_cluster__options.peer_key,
           etcd_cluster__options.client_key, kind='key') if etcd_cluster__is_given else [] }}
