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

- name: Verify that the plan lists the certificates due for renewal
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    runs:
      - playbook: quorum.etcd.plan
        arguments: [-e, etcd_cluster_renew_before_days=366, -e, etcd_cluster_certificate_days=400]
        says: "~ etcd3  client.crt  it expires in 364 days"

- name: Renew the certificates
  ansible.builtin.import_playbook: quorum.etcd.rotate_certificates
