---
- name: Deploy a cluster of two that runs as root
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_group: two
    etcd_cluster_system_user: root
    etcd_cluster_system_group: root

- name: Join a third host, in a run that is killed before the promotion
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: [--extra-vars=etcd_cluster_group=three, --extra-vars=etcd_cluster_accept=variables_not_loaded]
    runs:
      - {playbook: quorum.etcd.deploy, killed_at: Check that another host reaches etcd}

- name: Stop the learner
  ansible.builtin.import_playbook: playbooks/stop_learner.yml

- name: Deploy, which starts and promotes the learner
  ansible.builtin.import_playbook: quorum.etcd.deploy

- name: Make daemon-reload fail
  ansible.builtin.import_playbook: playbooks/stop_reload.yml

- name: Change the unit and a peer URL in a run that fails at daemon-reload
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: &changes
      - --extra-vars={"is_moved":true,"etcd_cluster_unit_settings":{"LimitNOFILE":10000}}
    runs:
      - {playbook: quorum.etcd.deploy, refused: true, says: daemon-reload}

- name: Crash a member
  ansible.builtin.import_playbook: playbooks/crash.yml

- name: Repeat the deployment and verify idempotence
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: *changes
    runs:
      - {playbook: quorum.etcd.deploy}
      - {playbook: quorum.etcd.deploy, changes: false}
