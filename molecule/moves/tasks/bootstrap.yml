---
- name: Delete the existing cluster
  ansible.builtin.shell:
    cmd: |
      etcd-stop KILL
      . /etc/default/etcd-test
      rm -rf "${ETCD_DATA_DIR:?}"
  changed_when: true

- name: Bootstrap a single-member cluster
  ansible.builtin.command: etcd-start
  environment:
    ETCD_NAME: etcd1
    ETCD_INITIAL_CLUSTER: etcd1={{ etcd_peer_url }}
    ETCD_INITIAL_ADVERTISE_PEER_URLS: "{{ etcd_peer_url }}"
    ETCD_INITIAL_CLUSTER_STATE: new
  changed_when: true

- name: Wait until it is healthy
  quorum.etcd.etcd_cluster_info:
    endpoints: "{{ [etcd_client_url] }}"
  register: cluster
  until: cluster.healthy | default(false)
  retries: 30
  delay: 1

- name: Write the test data
  ansible.builtin.command: etcdctl put {{ item.key }} {{ item.value | quote }}
  environment:
    ETCDCTL_ENDPOINTS: "{{ etcd_client_url }}"
  loop: "{{ etcd_data | dict2items }}"
  changed_when: true

- name: Verify the cluster with etcdctl
  ansible.builtin.include_tasks: verify.yml
  vars:
    move: {what: nothing to one, to: [etcd1]}
