etcd:
  hosts:
    etcd1: {ansible_host: 10.0.0.1}
    etcd2: {ansible_host: 10.0.0.2}
    etcd3: {ansible_host: 10.0.0.3}
  vars:
    etcd_cluster_clients:
      - name: patroni
        type: patroni
        hosts: postgres
        dest: /etc/patroni
        owner: postgres
postgres:
  hosts:
    pg1: {ansible_host: 10.0.2.1}
    pg2: {ansible_host: 10.0.2.2}
