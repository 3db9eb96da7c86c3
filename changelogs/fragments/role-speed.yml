---
minor_changes:
  - etcd_cluster role - a step with nothing to do is ``ok`` instead of ``skipped``, which ansible-core 2.23 deprecates
    for actions. Adding, promoting, updating and removing a member print one line each.
  - etcd_cluster role - calls fewer and smaller modules, mainly in a first deployment.
bugfixes:
  - etcd_cluster role - progress messages count the time of the task, and no longer restart with each module call.
  - etcd_cluster role - the variables that ``adopt`` saves are flushed to disk, and their file keeps its owner and
    group.
