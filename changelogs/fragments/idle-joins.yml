---
bugfixes:
  - etcd_member, etcd_gate, etcd_restart, etcd_cluster role - a member that catches up by snapshot becomes ready although
    no client writes. In your own join playbook, start etcd with ``no_block``.
  - etcd_member - ``state=promoted`` no longer creates a Raft entry to test the learner in check mode.
  - modules - if members advertise only wildcard or loopback client URLs, refusals say to list all endpoints or to
    correct the URLs.
  - etcd_cluster role - timers keep working after a distribution upgrade removes their Python interpreter. The playbook
    that installed a timer corrects it in its next run.
  - etcd_cluster role - programs such as ``ctr`` and the clients' reload commands are also found in ``/usr/local/bin``,
    ``/opt/bin``, ``/snap/bin`` and the ``sbin`` directories if ``PATH`` omits them.
