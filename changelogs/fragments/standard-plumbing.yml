---
minor_changes:
  - etcd_cluster role - the error for a cron expression in a schedule gives an example instead of a translation.
  - A root password file, a list of checksums and the key of a private CA may be in UTF-16.
  - A PEM, recipients or identity file must have one encoding, so UTF-16 that was appended to ASCII is not read.
