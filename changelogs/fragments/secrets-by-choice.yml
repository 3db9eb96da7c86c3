---
security_fixes:
  - >-
    etcd_backup, etcd_cluster role - an off-site command needs recipients, or a literal ``[]`` to upload plaintext.
  - >-
    etcd_backup, etcd_cluster role - an off-site command must have ``{path}``. ``{directory}`` is refused, because a
    copy of the directory could upload plain backups or delete the off-site ones.
  - >-
    etcd_backup - a template that yields an empty list no longer turns encryption off.
  - >-
    etcd_cluster role - the error for an invalid off-site command no longer shows its arguments.
