---
# A lost password is reset before the plan, which must log in.
- name: Issue a short-lived certificate for root
  quorum.etcd.role_step: {name: root_password.issue}
  register: etcd_cluster__root_certificate
  no_log: true
  run_once: true

- name: Reset the root password
  quorum.etcd.role_step: {name: root_password.reset}
  register: etcd_cluster__password_reset
  run_once: true

# Its result replaces the certificate, so that later tasks of the play cannot read it.
- name: Give the timers the root password, if it is new
  quorum.etcd.role_step: {name: root_password.store, options: {is_reset: true}}
  register: etcd_cluster__root_certificate

- name: Plan the cluster changes
  quorum.etcd.role_step: {name: plan.cluster}
  register: etcd_cluster__plan
  diff: true
  run_once: true
