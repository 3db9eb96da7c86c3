---
security_fixes:
  - >-
    rotate_certificates - a CA key that replaces one in Ansible Vault is encrypted with the same secret and vault ID
    before it is written. It was written in plaintext, which ``git commit -a`` published if the old key was tracked.
  - >-
    etcd_cluster role, etcd_backup - ask git before writing a plain key, password or backup into a checkout. A
    ``.gitignore`` with exceptions such as ``!*.*``, or one that is a link, no longer exposes the file. No plain secret
    replaces a file that git tracks or that is in Ansible Vault.
  - >-
    check, status - report ``authentication_bypassed`` if etcd's HTTP gateway lets clients without a login act as the
    user whom the common name of a provided or adopted server certificate names.
