---
# The variables of the scenarios that use the Docker driver. docker/install.yml caches the fact `address`.
etcd_peer_url: http://{{ ansible_facts.address }}:2380
# Not named etcd_client_url, because the shared tests would read that, and testinfra does not evaluate templates.
etcd_endpoint: http://{{ ansible_facts.address }}:2379
etcd_data_dir: /var/lib/etcd/test

# The connection options of the modules.
etcd_connection:
  endpoints: "{{ groups.initial | map('extract', hostvars, 'etcd_endpoint') | list }}"
# etcdctl needs no settings to reach the member on its own host.
etcdctl_environment: {}

# The settings that belong to a host. For a join, etcd_member returns the others.
etcd_host_environment:
  ETCD_DATA_DIR: "{{ etcd_data_dir }}"
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_INITIAL_ADVERTISE_PEER_URLS: "{{ etcd_peer_url }}"
  ETCD_ADVERTISE_CLIENT_URLS: "{{ etcd_endpoint }}"

# The additional settings of the initial members.
etcd_bootstrap_environment:
  ETCD_NAME: "{{ inventory_hostname }}"
  ETCD_INITIAL_CLUSTER_STATE: new
  ETCD_INITIAL_CLUSTER: >-
    {{ groups.initial | zip(groups.initial | map('extract', hostvars, 'etcd_peer_url'))
    | map('join', '=') | join(',') }}

# prepare.yml writes these keys, and the shared tests expect them on every member.
etcd_data:
  before/0: written before the scenario, 0
  before/1: written before the scenario, 1
  before/2: written before the scenario, 2
  before/3: written before the scenario, 3
  before/4: written before the scenario, 4
  before/5: written before the scenario, 5
  before/6: written before the scenario, 6
  before/7: written before the scenario, 7
  before/8: written before the scenario, 8
  before/9: written before the scenario, 9
