---
ansible_become: false
etcd_cluster_address: "{{ etcd_address }}"
etcd_cluster_tls: false
etcd_cluster_allow_plaintext: true
# Install from the distribution's mirror. All other scenarios get etcd from the test bed.
etcd_cluster_install_from: package
# The members share one disk, where fsync would cause contention. Killing a process does not lose unsynced writes.
etcd_cluster_settings:
  unsafe-no-fsync: true
# The last runs change the peer port of one member.
etcd_cluster_peer_port: "{{ 2390 if inventory_hostname == 'etcd3' and is_moved | default(false) | bool else 2380 }}"
