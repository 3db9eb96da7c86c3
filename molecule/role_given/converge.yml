---
- name: Record the state before
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Create the cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy

- name: Give the writer certificates
  ansible.builtin.import_playbook: ../shared/writer_certificates.yml

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_tls_writer.yml

- name: Record the state before
  ansible.builtin.import_playbook: ../shared/keep_certificates.yml
  vars:
    kept: first

- name: Create the certificates of the company
  ansible.builtin.import_playbook: playbooks/company.yml

- name: Check that certificates that etcd cannot use, or that the members do not trust, are refused
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: &given [-e, "@{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}/vars/given.yml"]
    runs:
      - {refused: true, arguments: [-e, bundles=both, -e, leaves=new], says: untrusted_certificate}
      - {refused: true, arguments: [-e, bundles=new, -e, leaves=old], says: was not signed by a CA in}
      - playbook: quorum.etcd.deploy
        refused: true
        arguments: [-e, bundles=both, -e, leaves=expired]
        says: expired 1 day ago

- name: Check that nothing was done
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

- name: Give the writer certificates of the company
  ansible.builtin.import_playbook: ../shared/writer_certificates.yml

- name: Trust the company's CA alone
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: *given
    runs:
      - {arguments: [-e, bundles=new, -e, leaves=new]}

- name: Record the state before
  ansible.builtin.import_playbook: ../shared/keep_certificates.yml
  vars:
    kept: company

- name: Deploy again with nothing to do, and let the monitor look, also long before the certificates expire
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: *given
    runs:
      - {playbook: quorum.etcd.deploy, arguments: [-e, bundles=new, -e, leaves=new], changes: false}
      - {playbook: quorum.etcd.check, arguments: [-e, bundles=new, -e, leaves=new], changes: false, says: All is well}
      - playbook: quorum.etcd.check
        refused: true
        code: 2
        arguments: [-e, bundles=new, -e, leaves=new, -e, etcd_cluster_renew_before_days=400000]
        changes: false
        says: "FAILURE: A CA in ca.crt on etcd1, etcd2, etcd3 expires in "

- name: Check that nothing was done
  ansible.builtin.import_playbook: ../shared/unchanged.yml
  vars:
    kept: company
