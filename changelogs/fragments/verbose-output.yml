---
security_fixes:
  - >-
    etcd_cluster role - do not print or log secrets in verbose output. You are affected if you ran an earlier version
    over SSH on ansible-core 2.21 or older, with ``-vvv`` or more or with such a ``log_verbosity``. Delete that output,
    also from ``ANSIBLE_LOG_PATH``, CI and AWX. If others could read it, rotate the secrets in the next entries.
    Searching for them is not enough, because some were printed in Base64.
  - >-
    etcd_cluster role - on a cluster with timers, such a run printed the root password when it changed, reset or
    restored it. ``check`` printed a timer's configuration, with the password, if it differed from the inventory. Set
    ``etcd_cluster_root_password`` to a new password and ``etcd_cluster_previous_root_password`` to the exposed one, and
    run ``ansible-playbook -i inventory.yml quorum.etcd.deploy``. On another tool's cluster, use
    ``etcdctl user passwd root``.
  - >-
    etcd_cluster role - such a run of ``adopt``, also with ``--check``, printed the private key of the CA if a
    certificate had expired. Finish the adoption, and run
    ``ansible-playbook -i inventory.yml quorum.etcd.rotate_certificates -e etcd_cluster_rotate_ca=true``. If you have
    clients that are not in ``etcd_cluster_clients``, follow "Other clients" in the TLS guide instead.
  - >-
    etcd_cluster role - on every ansible-core, credentials in the arguments of an off-site command or in the URL of
    ``etcd_cluster_mirror`` or ``etcd_cluster_archive`` could appear at ``-v``, and at any verbosity in callbacks that
    record whole results. The variables of the play's ``environment`` were printed at ``-vvv``. Replace such credentials
    at their provider, update them in the inventory, and run ``quorum.etcd.deploy``.
minor_changes:
  - etcd_cluster role - ``-vvv`` no longer shows the SSH command or the raw output of a step. To debug a connection, run
    ``ansible HOST -i inventory.yml -m ansible.builtin.ping -vvvv``.
