---
- name: Record the initial state
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Deploy the newer release
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    archived: "{{ tested['3.7'] }}"

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Downgrade in runs that are killed and cancelled
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: ["--extra-vars=etcd_cluster_downgrade_to={{ tested['3.6'] }} archived={{ tested['3.6'] }}"]
    runs:
      - {playbook: quorum.etcd.downgrade, arguments: [--check, --diff], says: enable the downgrade}
      - {playbook: quorum.etcd.downgrade, killed_at: Enable the downgrade}
      - {playbook: quorum.etcd.downgrade, killed_at: after Restart}
      - playbook: quorum.etcd.downgrade
        arguments: [--extra-vars=etcd_cluster_downgrade_cancel=true]
        says: Members run 3.6 and 3.7
      - {playbook: quorum.etcd.downgrade}
      - {playbook: quorum.etcd.downgrade, changes: false}
