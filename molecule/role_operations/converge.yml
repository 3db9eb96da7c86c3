---
# Two of three members fail under load: one loses its host, the other its disk. The survivor is recovered to a
# three-member cluster, although one run is killed and another host is unreachable. Finally, the failed host returns
# with its old data.
- name: Create the cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_group: first

# A follower may lack writes that the other members committed. The leader has all of them.
- name: Make the survivor the leader
  hosts: etcd3
  gather_facts: false
  tasks:
    - name: Move leadership
      ansible.builtin.import_tasks: ../shared/lead.yml
      vars:
        leader: etcd3

- name: Fetch the writer's certificates
  ansible.builtin.import_playbook: ../shared/writer_certificates.yml

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_tls_writer.yml

- name: Simulate the failure of two members
  hosts: etcd1,etcd2
  gather_facts: false
  tasks:
    - name: Kill etcd
      ansible.builtin.command: systemctl kill --signal=KILL etcd
      changed_when: true

    - name: Prevent an automatic restart
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

    - name: Simulate a disk failure
      ansible.builtin.file:
        path: /var/lib/etcd/data/member
        state: absent
      when: inventory_hostname == 'etcd1'

- name: Add an unreachable host
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Add the host to the inventory
      ansible.builtin.copy:
        dest: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/inventory/unreachable.yml"
        content: "{etcd: {hosts: {etcd5: {ansible_host: 127.0.0.1, ansible_port: 1, etcd_address: 127.0.0.1}}}}"
        mode: "0600"

- name: Recover the cluster
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    folder: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}"
    run_arguments: ["--extra-vars=etcd_cluster_recover_from=etcd3 etcd_cluster_backup_dir={{ folder }}/backups"]
    runs:
      - {playbook: quorum.etcd.recover, killed_at: Activate the restored data}
      - {playbook: quorum.etcd.recover}

- name: Remove the unreachable host
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Remove the host from the inventory
      ansible.builtin.file:
        path: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/inventory/unreachable.yml"
        state: absent

- name: Start the failed member with its old data
  hosts: etcd2
  gather_facts: false
  tasks:
    - name: Start etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: started
        no_block: true
