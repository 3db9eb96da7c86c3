---
minor_changes:
  - rotate_certificates - recovers a cluster whose private CAs or certificates have expired, and keeps its data and IDs.
    The new module ``etcd_ca_extend`` extends a CA with the same key.
  - etcd_certificate_plan - returns ``expired_cas``, ``restart_together`` and ``ca_problem``.
  - member_change - the new option ``obsolete`` removes leftover files.
bugfixes:
  - etcd_cluster role - a private CA that was extended with the same key is installed on the hosts instead of being
    refused with ``ca_lost``.
  - Playbooks and modules name an expired CA, instead of reporting that the server's certificate has expired.
  - etcd_certificate_plan - a damaged CA bundle on a host is refused with ``ca_lost``, and the message says that it is
    damaged.
  - etcd_cluster role - removes the private keys that a killed run of an earlier release left in ``pki/new``.
