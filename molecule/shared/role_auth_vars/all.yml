---
ansible_become: false
etcd_cluster_address: "{{ etcd_address }}"
etcd_cluster_install_from: present
etcd_cluster_ca_dir: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/lab/ca"
etcd_cluster_root_password: Sesame-of-the-scenario
etcd_cluster_preset: small
etcd_cluster_metrics_urls: ["http://0.0.0.0:2381"]
etcd_cluster_settings:
  quota-backend-bytes: 4294967296
  # The members share one disk, where fsync would cause contention. Killing a process does not lose unsynced writes.
  unsafe-no-fsync: true
etcdctl_environment:
  ETCDCTL_ENDPOINTS: https://127.0.0.1:2379
  ETCDCTL_CACERT: /etc/etcd/pki/ca.crt
  ETCDCTL_CERT: /etc/etcd/pki/client.crt
  ETCDCTL_KEY: /etc/etcd/pki/client.key
  ETCDCTL_USER: root:Sesame-of-the-scenario
