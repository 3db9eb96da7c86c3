---
# Common variables of the role scenarios. The test bed provides etcd. TLS is off for speed, and is tested separately.
ansible_become: false
etcd_cluster_address: "{{ etcd_address }}"
etcd_cluster_install_from: present
etcd_cluster_tls: false
etcd_cluster_allow_plaintext: true
# The members share one disk, where fsync would cause contention. Killing a process does not lose unsynced writes.
etcd_cluster_settings:
  unsafe-no-fsync: true
