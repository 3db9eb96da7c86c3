---
minor_changes:
  - etcd_cluster role - warns about every unknown ``etcd_cluster_*`` variable, and not only about likely typos.
bugfixes:
  - etcd_cluster role - a run that had not loaded the variables of the deployment, such as ``group_vars`` beside the
    user's own playbook, removed the scheduled backups and reset etcd's settings. The hosts now record the names of
    the variables and their sources, and such a run is refused with ``variables_not_loaded``.
