---
minor_changes:
  - etcd_cluster role - ``status`` and ``check`` ask the planner of a playbook before they offer it, and have the new
    findings ``corruption_check_failed``, ``inspection_failed``, ``host_not_inspected`` and ``name_unresolved``.
bugfixes:
  - etcd_cluster role, etcd_cluster_info, etcd_alarm - an intact member is no longer called damaged because the initial
    corruption check stops it, or because a wrong member and its copy outvote it. Following that advice could leave the
    wrong value on every member. The role compares the databases of all members, including stopped ones.
  - etcd_cluster role - the diagnosis no longer advises discarding data or a member because of a changed directory or
    address in the inventory, ``--limit``, an error of the inspection, or a failure with earlier data.
  - etcd_cluster role - the diagnosis counts the promoted members of a cluster before etcd 3.5.20, and recognizes the
    limit of open files, names that do not resolve, etcd 3.7 on the data of 3.5, and a v2 request in the WAL.
  - etcd_cluster role - a module's exception is shown, instead of ``Unexpected _Failure error``.
  - etcd_cluster role - ``would_replace_data`` advises starting members only if some are stopped.
