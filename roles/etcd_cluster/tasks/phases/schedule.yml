---
- name: Remove the timers that are no longer set
  quorum.etcd.role_step: {name: jobs.remove}
  register: etcd_cluster__unscheduled

- name: Install the timers
  quorum.etcd.role_step: {name: jobs.install}
  register: etcd_cluster__scheduled

# One host at a time, because a backup puts load on the members.
- name: Run each new job once
  quorum.etcd.role_step: {name: jobs.run_once}
  throttle: 1
