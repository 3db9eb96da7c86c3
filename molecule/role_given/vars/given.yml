---
# User-provided certificates. `bundles` is the directory of the CA bundles, and `leaves` that of the host certificates.
etcd_cluster_certificates: given
given: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/lab/given"
given_host: "{{ given }}/{{ leaves }}/{{ inventory_hostname }}"
etcd_cluster_ca_cert: "{{ given }}/{{ bundles }}/ca.crt"
etcd_cluster_peer_ca_cert: "{{ given }}/{{ bundles }}/peer-ca.crt"
etcd_cluster_server_cert: "{{ given_host }}/server.crt"
etcd_cluster_server_key: "{{ given_host }}/server.key"
etcd_cluster_peer_cert: "{{ given_host }}/peer.crt"
etcd_cluster_peer_key: "{{ given_host }}/peer.key"
etcd_cluster_client_cert: "{{ given_host }}/client.crt"
etcd_cluster_client_key: "{{ given_host }}/client.key"
