---
minor_changes:
  - etcd_cluster role - given certificates, keys and CA bundles may be DER or encrypted with ansible-vault. The new
    ``pem`` lookup reads them, and the new ``given_certificate_check`` module checks them.
  - etcd_ca_info - new option ``bundles``.
  - etcd_served_certificate - new option ``listen_urls``.
bugfixes:
  - etcd_cluster role - normalizes given files that etcd cannot read, such as a key with a byte order mark, a bundle
    with a CRL, or CAs joined without a newline.
  - The module options ``ca_cert``, ``client_cert`` and ``client_key`` accept the same PEM and DER formats as the role.
  - etcd_certificate_check - names the file formats, keys and signatures that etcd does not support, accepts an X.509 v1
    root CA, and no longer reports a certificate with the subject of its CA as signed by another CA.
  - etcd_served_certificate - a member's handshake with itself succeeds on a secondary address, and if the host's name
    resolves to 127.0.1.1.
