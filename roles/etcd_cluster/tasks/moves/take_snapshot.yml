---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

# The unit reads the settings of a first start after the others, and deletes them when the member is ready. So this
# setting is for one start, whoever causes it, and a run that is killed leaves nothing behind. The process keeps the
# value until it is restarted, which its upgrade does.
- name: Write the setting for the next start of {{ etcd_cluster__move.member.name }}
  ansible.builtin.template:
    src: first_start.env.j2
    dest: "{{ etcd_cluster__first_start_file }}"
    owner: root
    group: "{{ etcd_cluster__options.system_group }}"
    mode: "0640"
  vars:
    etcd_cluster__first_start: {ETCD_SNAPSHOT_COUNT: "{{ etcd_cluster__due_snapshot.snapshot_count }}"}
  when: etcd_cluster__options.member_name == etcd_cluster__move.member.name

- name: Restart it
  ansible.builtin.import_tasks: moves/restart.yml

- name: Prove the snapshot of {{ etcd_cluster__move.member.name }}
  when: etcd_cluster__options.member_name == etcd_cluster__move.member.name
  block:
    - name: Wait for the snapshot of {{ etcd_cluster__move.member.name }}
      quorum.etcd.etcd_host_info:
        name: "{{ etcd_cluster__options.member_name }}"
        peer_urls: "{{ etcd_cluster__options.peer_urls }}"
        data_dir: "{{ etcd_cluster__options.data_dir }}"
        wal_dir: "{{ etcd_cluster__log_dir if etcd_cluster__options.wal_dir else omit }}"
        raft_files: true
      register: etcd_cluster__snapshot
      until: etcd_cluster__snapshot.host.raft_files.snapshot_index >= etcd_cluster__due_snapshot.entry
      retries: 30
      delay: 1
  rescue:
    - name: Stop if it has taken none
      ansible.builtin.fail:
        msg: >-
          {{ etcd_cluster__move.member.name }} was restarted and has taken no snapshot that holds entry
          {{ etcd_cluster__due_snapshot.entry }} of its log. As long as the log holds this entry, etcd
          {{ etcd_cluster__upgrade_to }} must not start with it. No member was upgraded. Look at its log (journalctl
          --unit {{ etcd_cluster__options.service }}), then run this again.
