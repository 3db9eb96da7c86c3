---
security_fixes:
  - >-
    etcd_backup, etcd_cluster role - an off-site command needs recipients, or a literal ``[]`` to upload plaintext.
  - >-
    etcd_backup, etcd_cluster role - an off-site command must have ``{path}``. ``{directory}`` is refused, because a
    copy of the directory could upload plain backups or delete the off-site ones.
  - >-
    etcd_cluster role - the error for an invalid off-site command no longer shows its arguments.
  - >-
    etcd_backup, etcd_cluster role - git ignores the directories with backups, CAs and client keys, also those that
    already exist, and the output of a drill.
bugfixes:
  - >-
    etcd_cluster role - creating the CAs no longer replaces an existing ``.gitignore``, or hides other files in their
    directory from git.
  - >-
    etcd_cluster role - a misspelled variable for encryption, scheduled or off-site backups, or authentication is refused
    with ``misspelled_variable``, and so is a value in ``--extra-vars`` that ends at an unquoted space.
