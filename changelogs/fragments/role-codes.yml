---
minor_changes:
  - etcd_cluster role - its refusals and failed verifications all have a code and a next step. The new codes are
    ``invalid_variable``, ``inventory_differs``, ``binary_unavailable``, ``strategy_unsupported``,
    ``verification_failed``, ``client_failed`` and ``job_failed``. A refusal lists every problem that its check found.
