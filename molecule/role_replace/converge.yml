---
- name: Create the cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_group: first

# A leader failure stalls writes until the next election, regardless of the role.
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

- name: Simulate a host failure
  hosts: etcd3
  gather_facts: false
  tasks:
    - name: Kill etcd
      ansible.builtin.command: systemctl kill --signal=KILL etcd
      changed_when: true

    - name: Prevent an automatic restart
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped
        enabled: false

- name: Replace the dead host
  ansible.builtin.import_playbook: quorum.etcd.replace
  vars:
    etcd_cluster_group: second
    etcd_cluster_member: etcd3

- name: Simulate a disk failure
  hosts: etcd2
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

    - name: Delete the data
      ansible.builtin.file:
        path: /var/lib/etcd/data/member
        state: absent

- name: Verify that deploy refuses to rebuild the member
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

- name: Verify that moving the cluster without endpoints is refused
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
            says: member_removed.*etcd_cluster_endpoints

- name: Move the cluster to two other hosts
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    # No host in the group is a current member.
    etcd_cluster_endpoints: ["http://{{ hostvars.etcd1.etcd_address }}:2379"]
    etcd_cluster_remove_unlisted: true
    etcd_cluster_wipe_stale_data: true
