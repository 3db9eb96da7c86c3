---
- name: Remove the scheduled backup
  quorum.etcd.role_step: {name: backup.unschedule}
  register: etcd_cluster__unscheduled

- name: Install the scheduled backup
  quorum.etcd.role_step: {name: backup.schedule}
  register: etcd_cluster__scheduled

# One host at a time, because a backup puts load on the members.
- name: Take a first backup
  quorum.etcd.role_step: {name: backup.test_schedule}
  throttle: 1
