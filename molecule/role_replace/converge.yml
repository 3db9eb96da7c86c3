---
- name: Create the cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_group: first

# The death of a leader stops writes until another is elected, whoever looks after the cluster.
- name: Move leadership away from the host that will die
  hosts: etcd1
  gather_facts: false
  tasks:
    - name: Move leadership
      ansible.builtin.import_tasks: ../shared/lead.yml
      vars:
        leader: etcd1
        etcdctl_environment: {ETCDCTL_ENDPOINTS: "http://{{ etcd_address }}:2379"}

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Lose a host
  hosts: etcd3
  gather_facts: false
  tasks:
    - name: Kill etcd
      ansible.builtin.command: systemctl kill --signal=KILL etcd
      changed_when: true

    - name: Keep it down
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped
        enabled: false

- name: Replace the dead host by another
  ansible.builtin.import_playbook: quorum.etcd.replace
  vars:
    etcd_cluster_group: second
    etcd_cluster_member: etcd3

- name: Lose a disk
  hosts: etcd2
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

    - name: Lose its data
      ansible.builtin.file:
        path: /var/lib/etcd/data/member
        state: absent

- name: Check that it is not rebuilt unasked
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Deploy
      ansible.builtin.import_tasks: ../shared/refused.yml
      vars:
        refused_playbook: quorum.etcd.deploy
        refused_runs:
          - variables: {etcd_cluster_group: second, etcd_cluster_wipe_stale_data: true}
            says: data_lost

- name: Rebuild the host that lost its disk
  ansible.builtin.import_playbook: quorum.etcd.replace
  vars:
    etcd_cluster_group: second
    etcd_cluster_member: etcd2

- name: Rebuild a healthy member
  ansible.builtin.import_playbook: quorum.etcd.replace
  vars:
    etcd_cluster_group: second
    etcd_cluster_member: etcd1

- name: Do not say where the cluster is
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Deploy
      ansible.builtin.import_tasks: ../shared/refused.yml
      vars:
        refused_playbook: quorum.etcd.deploy
        refused_runs:
          - variables: {etcd_cluster_remove_unlisted: true, etcd_cluster_wipe_stale_data: true}
            says: was removed from a cluster.*Set etcd_cluster_endpoints

- name: Move the cluster to two other hosts
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    # None of the group's own hosts knows where the cluster is.
    etcd_cluster_endpoints: ["http://{{ hostvars.etcd1.etcd_address }}:2379"]
    etcd_cluster_remove_unlisted: true
    etcd_cluster_wipe_stale_data: true
