---
minor_changes:
  - etcd_cluster role - variables are parsed once, by the new module ``role_options``. The role accepts any letter case
    for choices, comma-separated or JSON text for lists and dictionaries, relative paths for backups and snapshots,
    ``8GiB``, ``v3.6.16`` and ``ETCD_*`` names. It warns about misspelled variables.
  - etcd_cluster role, option_problems filter - the values of etcd flags, calendar expressions and overlapping listen
    addresses are no longer checked on the controller. The role checks them on the hosts.
  - etcd_cluster role - ``WatchdogSec``, ``RuntimeMaxSec`` and ``LimitCPU`` are refused unless they are off, because
    they stop healthy members. So are values that would continue on the next line of a unit.
bugfixes:
  - etcd_cluster role - ``etcd_cluster_restore_again=false`` no longer repeats a restore. The new filter
    ``restore_token`` recognizes a cluster that was restored with another spelling of the value.
  - etcd_cluster role - ``y`` and ``t`` are true for every boolean variable.
  - etcd_cluster role - a URL with a trailing slash, or a value such as ``Periodic``, is normalized.
  - etcd_cluster role - a numeric root password gets an error that says to quote it.
  - etcd_cluster role - extra variables no longer override the intermediate URLs of ``migrate_tls``, or make ``restore``
    delete old backups.
