etcd:
  hosts:
    etcd1: {ansible_host: 10.0.0.1}
    etcd2: {ansible_host: 10.0.0.2}
    etcd3: {ansible_host: 10.0.0.3}
  vars:
    etcd_cluster_clients:
      - name: kube-apiserver
        type: kube-apiserver
        hosts: control_plane
        dest: /etc/kubernetes/pki/etcd-client
        owner: root
        reload_command: systemctl restart kube-apiserver
        health_command: curl --fail --silent --cacert /etc/kubernetes/pki/ca.crt https://localhost:6443/readyz
control_plane:
  hosts:
    cp1: {ansible_host: 10.0.1.1}
    cp2: {ansible_host: 10.0.1.2}
