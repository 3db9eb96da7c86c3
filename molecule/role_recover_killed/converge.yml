---
- name: Create the cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy

# A follower may lack writes that the other members committed. The leader has all of them.
- name: Make the survivor the leader
  hosts: etcd1
  gather_facts: false
  tasks:
    - name: Move leadership
      ansible.builtin.import_tasks: ../shared/lead.yml
      vars:
        leader: etcd1
        etcdctl_environment: {ETCDCTL_API: "3", ETCDCTL_ENDPOINTS: "http://{{ etcd_address }}:2379"}

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Simulate disk failures on two members
  hosts: etcd2,etcd3
  gather_facts: false
  tasks:
    - name: Kill etcd
      ansible.builtin.command: systemctl kill --signal=KILL etcd
      changed_when: true

    - name: Prevent an automatic restart
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

    - name: Delete the data
      ansible.builtin.file:
        path: /var/lib/etcd/data/member
        state: absent

- name: Recover in interrupted runs, and verify idempotence
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    folder: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}"
    run_arguments:
      - quorum.etcd.recover
      - --extra-vars=etcd_cluster_recover_from=etcd1 etcd_cluster_backup_dir={{ folder }}/backups
      - --inventory={{ folder }}/inventory
  tasks:
    - name: Kill and resume the playbook repeatedly
      ansible.builtin.command:
        argv: >-
          {{ [ansible_playbook_python, lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY')
              ~ '/../shared/kill_chain.py', '--points=' ~ folder ~ '/kills/recover'] + run_arguments }}
      changed_when: true

    - name: Verify idempotence
      ansible.builtin.command:
        argv: "{{ [ansible_playbook_python | dirname ~ '/ansible-playbook'] + run_arguments }}"
      register: again
      changed_when: true
      failed_when: again.rc != 0 or again.stdout is search('changed=[1-9]')
