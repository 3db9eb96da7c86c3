---
- name: Record the initial state
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Deploy etcd 3.5
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    archived: "{{ tested['3.5'] }}"

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Upgrade to etcd 3.6, with kills at three random points
  ansible.builtin.import_playbook: ../shared/kill_chain.yml
  vars:
    run_arguments:
      - quorum.etcd.upgrade
      - --extra-vars=etcd_cluster_upgrade_to={{ tested['3.6'] }} archived={{ tested['3.6'] }}

- name: Upgrade to etcd 3.7, refused without snapshots, killed between two of them, and finished
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: ["--extra-vars=etcd_cluster_upgrade_to={{ tested['3.7'] }} archived={{ tested['3.7'] }}"]
    runs:
      - playbook: quorum.etcd.upgrade
        arguments: ['--extra-vars={"etcd_cluster_upgrade_take_snapshots": false}']
        refused: true
        says: v2_requests_in_log
      - playbook: quorum.etcd.upgrade
        killed_at: after Restart
      - playbook: quorum.etcd.upgrade
