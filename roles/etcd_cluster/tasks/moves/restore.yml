---
- name: Rehearse the restore and stage the data
  quorum.etcd.role_step: {name: restore.stage}
  register: etcd_cluster__staged_data

- name: Stop the API servers
  quorum.etcd.role_step: {name: restore.stop_api_servers}

- name: Stop etcd
  quorum.etcd.role_step: {name: restore.stop}

- name: Activate the restored data and keep the old data
  quorum.etcd.role_step: {name: restore.activate}
  register: etcd_cluster__restored

- name: Record the new revision on the controller
  quorum.etcd.role_step: {name: restore.record_revision}
  run_once: true
