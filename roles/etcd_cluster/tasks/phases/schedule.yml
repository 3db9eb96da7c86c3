---
- name: Remove any timers that are no longer set
  quorum.etcd.role_step: {name: jobs.remove}
  register: etcd_cluster__unscheduled

- name: Install or update the timers, if any
  quorum.etcd.role_step: {name: jobs.install}
  register: etcd_cluster__scheduled

# One host at a time, because a backup puts load on the members.
- name: Test any job that is new or has changed
  quorum.etcd.role_step: {name: jobs.run_once}
  throttle: 1
