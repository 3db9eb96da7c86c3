---
# Certificates: the names that they are made for, the CAs, and where everything is kept.
etcd_cluster__is_private_ca: "{{ etcd_cluster__options.tls and etcd_cluster__options.certificates == 'private_ca' }}"
etcd_cluster__is_given: "{{ etcd_cluster__options.tls and etcd_cluster__options.certificates == 'given' }}"
etcd_cluster__names: >-
  {{ ([etcd_cluster__options.address, inventory_hostname, 'localhost', '127.0.0.1', '::1']
      + etcd_cluster__peer_names + etcd_cluster__server_names + etcd_cluster__options.certificate_names) | unique }}
etcd_cluster__is_ip: '^([0-9]+[.][0-9]+[.][0-9]+[.][0-9]+|.*:.*)$'
etcd_cluster__alt_names: >-
  {{ (etcd_cluster__names | select('match', etcd_cluster__is_ip) | map('regex_replace', '^', 'IP:') | list)
     + (etcd_cluster__names | reject('match', etcd_cluster__is_ip) | map('regex_replace', '^', 'DNS:') | list) }}
# The client certificate is for administrators on the host. It has no common name: etcd would take that for a user.
etcd_cluster__certificates:
  - {kind: server, ca: ca, alt_names: "{{ etcd_cluster__alt_names }}", usage: [serverAuth, clientAuth]}
  - {kind: peer, ca: peer-ca, alt_names: "{{ etcd_cluster__alt_names }}", usage: [serverAuth, clientAuth]}
  - {kind: client, ca: ca, alt_names: [], usage: [clientAuth]}
etcd_cluster__cas: [ca, peer-ca]
# Where the CAs of earlier releases were if etcd_cluster_ca_dir was not set.
etcd_cluster__former_ca_dirs: >-
  {{ (etcd_cluster__inventory_dirs + [playbook_dir, playbook_dir ~ '/None']) | unique
     | map('regex_replace', '$', '/etcd-ca/' ~ etcd_cluster__options.name) | list }}
etcd_cluster__keys_to_encrypt: >-
  {{ etcd_cluster__ca['keys'] | dict2items | selectattr('value', 'eq', 'plain') | map(attribute='key') | list
     if etcd_cluster__ca_passphrase else [] }}
etcd_cluster__exposes_ca_keys: >-
  {{ etcd_cluster__is_private_ca and (etcd_cluster__ca.exposed + etcd_cluster__keys_to_encrypt) | length > 0 }}
etcd_cluster__ca_is_local: "{{ etcd_cluster__options.ca_host in ['localhost', '127.0.0.1'] or etcd_cluster__is_given }}"
# Even of an explicit localhost Ansible may discover another interpreter than its own. Tasks set the variable to this,
# so it must not name it itself: ansible-core 2.18 would go round in circles.
etcd_cluster__ca_python: >-
  {{ ansible_playbook_python if etcd_cluster__ca_is_local else
     hostvars[etcd_cluster__options.ca_host].ansible_python_interpreter | default('auto') }}
etcd_cluster__bundle_files: ["{{ etcd_cluster__pki }}/ca.crt", "{{ etcd_cluster__pki }}/peer-ca.crt"]
etcd_cluster__leaf_names: [server.key, server.crt, peer.key, peer.crt, client.key, client.crt]
etcd_cluster__certificate_files: >-
  {{ etcd_cluster__bundle_files + etcd_cluster__leaf_names | map('regex_replace', '^', etcd_cluster__pki ~ '/') | list
     if etcd_cluster__options.tls else [] }}

# Keys and certificates, each key right before its certificate.
etcd_cluster__leaf_certificates: >-
  {{ etcd_cluster__given_certificates if etcd_cluster__is_given
     else etcd_cluster__signed.results | map(attribute='certificate') | list }}
etcd_cluster__leaf_files:
  - {path: "{{ etcd_cluster__pki }}/server.key", owner: "{{ etcd_cluster__options.system_user }}", mode: "0600"}
  - path: "{{ etcd_cluster__pki }}/server.crt"
    owner: "{{ etcd_cluster__options.system_user }}"
    content: "{{ etcd_cluster__leaf_certificates[0] }}"
  - {path: "{{ etcd_cluster__pki }}/peer.key", owner: "{{ etcd_cluster__options.system_user }}", mode: "0600"}
  - path: "{{ etcd_cluster__pki }}/peer.crt"
    owner: "{{ etcd_cluster__options.system_user }}"
    content: "{{ etcd_cluster__leaf_certificates[1] }}"
  - {path: "{{ etcd_cluster__pki }}/client.key", mode: "0600"}
  - path: "{{ etcd_cluster__pki }}/client.crt"
    content: "{{ etcd_cluster__leaf_certificates[2] }}"
etcd_cluster__leaf_keys: >-
  {{ dict(etcd_cluster__leaf_files | rejectattr('content', 'defined') | map(attribute='path')
          | zip(etcd_cluster__given_keys if etcd_cluster__is_given
                else etcd_cluster__keys.results | map(attribute='privatekey'))) }}
etcd_cluster__bundles:
  - {path: "{{ etcd_cluster__pki }}/ca.crt", content: "{{ etcd_cluster__ca.bundles.ca }}"}
  - {path: "{{ etcd_cluster__pki }}/peer-ca.crt", content: "{{ etcd_cluster__ca.bundles['peer-ca'] }}"}
# What a certificate has to be for: the names at which its member is reached now, and after its next start.
etcd_cluster__server_names: >-
  {{ (etcd_cluster__options.client_urls + etcd_cluster__own_member.client_urls) | map('urlsplit', 'hostname')
     | unique }}
etcd_cluster__peer_names: >-
  {{ (etcd_cluster__options.peer_urls + etcd_cluster__own_member.peer_urls) | map('urlsplit', 'hostname') | unique }}
# What etcd_certificate_plan says of this host; nothing without TLS.
etcd_cluster__host_certificates: >-
  {{ (etcd_cluster__certificate_plan | default({})).hosts | default([])
     | selectattr('name', 'eq', etcd_cluster__options.member_name) | first
     | default({'installs_ca': false, 'renews': false, 'due': false}) }}
etcd_cluster__certificates_are_due: >-
  {{ etcd_cluster__options.tls and etcd_cluster__certificate_plan.hosts | selectattr('due') | length > 0 }}
# Members that prove their new certificates one after the other. One that is cut off or down cannot.
etcd_cluster__rolling: >-
  {{ (etcd_cluster__certificate_plan | default({})).rolling | default([]) | select('in', etcd_cluster__plan.connected)
     | list }}
# The host's member with the addresses at which it is reached now, once the cluster has answered.
etcd_cluster__own_member: >-
  {{ (etcd_cluster__plan | default({})).members | default([])
     | selectattr('name', 'eq', etcd_cluster__options.member_name)
     | first | default({'peer_urls': [], 'client_urls': []}) }}
# Whether certificates have to be replaced before anybody can query the cluster.
etcd_cluster__is_cut_off: "{{ (etcd_cluster__certificate_plan | default({})).cut_off | default('') | length > 0 }}"
