---
ansible_become: false
etcd_cluster_address: "{{ etcd_address }}"
etcd_cluster_install_from: present
etcd_cluster_ca_dir: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/lab/ca"
# The members share one disk, where fsync would cause contention. Killing a process does not lose unsynced writes.
etcd_cluster_settings:
  unsafe-no-fsync: true
etcdctl_environment:
  ETCDCTL_ENDPOINTS: https://127.0.0.1:2379
  ETCDCTL_CACERT: /etc/etcd/pki/ca.crt
  ETCDCTL_CERT: /etc/etcd/pki/client.crt
  ETCDCTL_KEY: /etc/etcd/pki/client.key
