---
bugfixes:
  - etcd_cluster role - every entry point obeys the keyword ``check_mode`` as it does ``--check``. ``uninstall`` removed
    packages in such a play.
  - etcd_cluster role - connection variables that depend on ``inventory_hostname`` no longer send a step to the wrong
    host, and no connection variable applies to the steps on the controller.
  - etcd_cluster role - on ansible-core 2.21 and 2.22, ``--limit`` works, a failure prints one error, and a run prints
    no deprecation warning.
  - etcd_cluster role - accept an inline ``!vault`` password or passphrase with ``roles`` on ansible-core 2.18.
  - etcd_cluster role - refuse every strategy that is derived from ``free``, such as ``mitogen_free``.
  - etcd_cluster role - do not write file contents to the journal of a host.
  - release_archive - download in a module process, because a network call can crash Ansible's worker on macOS.
minor_changes:
  - etcd_host_info - return the host's ``time``.
