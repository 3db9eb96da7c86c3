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

- name: Check that unsafe runs are refused
  ansible.builtin.import_playbook: playbooks/refused.yml
  vars:
    refused_among: 3.4.23
    refused_runs:
      - variables: {etcd_cluster_upgrade_to: 3.5.33}
        says: is etcd {{ tested['3.5'] }}, but etcd 3.5.33 was requested
      - variables:
          etcd_cluster_upgrade_to: "{{ tested['3.5'] }}"
          etcd_cluster_install_from: present
        says: /opt/etcd/bin/etcd is etcd 3.4.23, but etcd {{ tested['3.5'] }} was requested
      # One host's archive has the wrong version. This is detected before any member is upgraded.
      - variables:
          etcd_cluster_upgrade_to: "{{ tested['3.5'] }}"
          archived: "{{ '{{' }} '3.4.23' if inventory_hostname == 'etcd3' else '{{ tested['3.5'] }}' {{ '}}' }}"
        says: on etcd3.*is etcd 3.4.23, but etcd {{ tested['3.5'] }} was requested

- name: Upgrade in runs that are killed
  ansible.builtin.import_playbook: playbooks/killed.yml

- name: Upgrade again (no changes expected)
  ansible.builtin.import_playbook: quorum.etcd.upgrade
  vars:
    etcd_cluster_upgrade_to: "{{ tested['3.5'] }}"

- name: Deploy (no changes expected)
  ansible.builtin.import_playbook: quorum.etcd.deploy

- name: Check that a downgrade is refused
  ansible.builtin.import_playbook: playbooks/refused.yml
  vars:
    refused_among: "{{ tested['3.5'] }}"
    refused_runs:
      - variables: {etcd_cluster_upgrade_to: 3.4.23}
        says: Refused [(]version_unsupported[)].* would be downgraded

- name: Show the result
  ansible.builtin.import_playbook: quorum.etcd.status
