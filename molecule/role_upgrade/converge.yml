---
- name: Record the initial state
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Deploy the previous version
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    archived: 3.4.23

- name: Simulate load balancer health checks
  ansible.builtin.import_playbook: playbooks/health.yml

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Verify that a wrong archive on one host is detected before any member is upgraded
  ansible.builtin.import_playbook: ../shared/refused.yml
  vars:
    refused_playbook: quorum.etcd.upgrade
    refused_runs:
      - variables:
          etcd_cluster_upgrade_to: "{{ tested['3.5'] }}"
          archived: "{{ '{{' }} '3.4.23' if inventory_hostname == 'etcd3' else '{{ tested['3.5'] }}' {{ '}}' }}"
        says: on etcd3.*is etcd 3.4.23, but etcd {{ tested['3.5'] }} was requested

- name: Verify that nothing changed
  ansible.builtin.import_playbook: playbooks/unchanged.yml

- name: Upgrade in check mode, and in runs that are killed
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: ["--extra-vars=etcd_cluster_upgrade_to={{ tested['3.5'] }}"]
    runs:
      - {playbook: quorum.etcd.upgrade, arguments: [--check, --diff]}
      - {playbook: quorum.etcd.upgrade, killed_at: Verify that all members run}
      - {playbook: quorum.etcd.upgrade}

- name: Deploy (no changes expected)
  ansible.builtin.import_playbook: quorum.etcd.deploy
