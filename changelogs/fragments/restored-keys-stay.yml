---
bugfixes:
  - >-
    etcd_cluster role - ``restore_keys`` succeeded although no selected key had the source's value at its end. It is now
    refused with ``keys_differ`` or ``no_keys_selected`` if the plan shows that, and otherwise fails with
    ``verification_failed``.
  - >-
    etcd_cluster role - ``restore_keys`` ended while Kubernetes could still give a restored node port or cluster IP to
    another Service. It now waits until the API server has reserved them, which can take three minutes.
