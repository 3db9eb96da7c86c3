---
bugfixes:
  - >-
    An HTTPS endpoint whose etcd has just exited, or whose proxy has no backend, is reported as ``connection_refused``
    instead of as a rejected client certificate. A member in a crash loop could make ``restore`` fail with ``tls_error``.
