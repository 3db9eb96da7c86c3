---
minor_changes:
  - client_files - add the options ``processes`` and ``force_reload``, and the return values ``endpoints`` and
    ``processes``.
bugfixes:
  - etcd_cluster - refuse with ``would_lock_out_clients`` to close plaintext, or any other last endpoint of a managed
    client, until its processes have started with the delivered endpoints. A Patroni that was only reloaded after
    ``migrate_tls`` lost etcd and demoted its primary.
  - etcd_cluster - a CA rotation waits until the processes of a managed client have started with the new CA, also when the
    run is repeated or the reload command has no effect.
  - etcd_cluster - ``check`` reports a managed client whose processes do not use the delivered files.
