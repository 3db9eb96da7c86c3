---
release_summary: >-
  Operates the clusters of other tools, manages clients, and adds timers and alerts. If you used an earlier version,
  read ``docs/reference/upgrade-notes.md`` before you install it.
major_changes:
  - Output - a summary of every change, also for ``set_stats``, short refusals, and progress messages.
  - Existing clusters - discover and operate the clusters of kubeadm, Kubespray, autobase, Pigsty, Debian and k3s,
    and adopt those that run under systemd.
  - Clients - a certificate, the CA bundle and current endpoints for each client, with ready settings for kube-apiserver
    and Patroni.
  - Deployment - install a verified release that ``etcd_cluster_version`` selects.
  - Reboots - the ``reboot`` playbook reboots one host at a time.
minor_changes:
  - The collection no longer depends on ``community.crypto``. Install that yourself if your own playbooks use it.
bugfixes:
  - modules - with ansible-core 2.22, an ``ETCDCTL_USER`` that may contain a password is masked in the host's log.
  - etcd_cluster role - a package installation no longer leaves the link ``etcd.service.replaced``.
  - etcd_cluster role - a replacement on the same host no longer asks you to update the clients.
  - modules - with ``transport=grpc``, an unreadable trust store is a ``tls_error`` instead of a traceback.
