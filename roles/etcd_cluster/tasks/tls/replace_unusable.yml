---
# A certificate that has expired or does not match its key is replaced before the plan, which must query the cluster.
- name: Plan the replacement
  quorum.etcd.role_step: {name: transition.plan_replacement}
  run_once: true

- name: Replace the unusable certificates
  vars:
    etcd_cluster__certificates_only: true
  block:
    - name: Issue the certificates, if any are due
      quorum.etcd.role_step: {name: ca.issue, options: {only_unusable: true}}
      register: etcd_cluster__issued
      no_log: true

    - name: Stage and test the changed files, if any
      quorum.etcd.role_step: {name: change.stage_usable_certificates}
      register: etcd_cluster__change

    - name: Restart the members together, if a CA has expired
      quorum.etcd.role_step: {name: members.restart_together}

    - name: Commit the change
      quorum.etcd.role_step: {name: change.commit_certificates}
      register: etcd_cluster__history

- name: Inspect the host again
  quorum.etcd.role_step: {name: hosts.inspect}
  register: etcd_cluster__observed

- name: Plan the certificates again
  quorum.etcd.role_step: {name: hosts.check, options: {is_prepared: true}}
  register: etcd_cluster__checked
