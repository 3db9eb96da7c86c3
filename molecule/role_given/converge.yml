---
- name: Record the initial state
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Create the cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy

- name: Fetch the writer's certificates
  ansible.builtin.import_playbook: ../shared/writer_certificates.yml

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_tls_writer.yml

- name: Record the original certificates
  ansible.builtin.import_playbook: ../shared/keep_certificates.yml
  vars:
    kept: first

- name: Issue certificates from the company CA
  ansible.builtin.import_playbook: playbooks/company.yml

- name: Verify that untrusted certificates are refused
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: &given [-e, "@{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}/vars/given.yml"]
    runs:
      - {refused: true, arguments: [-e, bundles=both, -e, leaves=new], says: untrusted_certificate}

- name: Verify that the certificates are unchanged
  ansible.builtin.import_playbook: ../shared/unchanged.yml
  vars:
    kept: first

- name: Trust both CAs, then use the new certificates, in runs that are killed
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: *given
    runs:
      - {arguments: [-e, bundles=both, -e, leaves=old]}
      - arguments: [-e, bundles=both, -e, leaves=new]
        killed_at: after Replace and verify the certificates
      - playbook: quorum.etcd.deploy
        arguments: [-e, bundles=both, -e, leaves=new]
        says: Replace and verify the certificates of etcd3

- name: Fetch the writer's new certificates
  ansible.builtin.import_playbook: ../shared/writer_certificates.yml

- name: Trust only the company CA
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: *given
    runs:
      - {arguments: [-e, bundles=new, -e, leaves=new]}

- name: Record the new certificates
  ansible.builtin.import_playbook: ../shared/keep_certificates.yml
  vars:
    kept: company

- name: Verify idempotence, and that the health check reads the expiry dates
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: *given
    runs:
      - {playbook: quorum.etcd.deploy, arguments: [-e, bundles=new, -e, leaves=new], changes: false}
      - playbook: quorum.etcd.check
        refused: true
        code: 2
        arguments: [-e, bundles=new, -e, leaves=new, -e, etcd_cluster_renew_before_days=400000]
        changes: false
        says: "! A CA in ca.crt on etcd1, etcd2, etcd3 expires in "

- name: Verify that the certificates are unchanged
  ansible.builtin.import_playbook: ../shared/unchanged.yml
  vars:
    kept: company
