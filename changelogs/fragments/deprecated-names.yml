---
deprecated_features:
  - etcd_cluster role - ``etcd_cluster_rotate_authorities``, ``etcd_cluster_keep_old_authorities`` and the entry point
    ``preview`` work again, until 10.0.0. Use ``etcd_cluster_rotate_ca``, ``etcd_cluster_keep_old_ca`` and ``plan``.
  - etcd_certificate_check - ``wanted`` and ``hosts`` work again, until 10.0.0. Use ``etcd_certificate_plan``.
  - etcd_served_certificate - ``certificate``, ``key``, ``served_at`` and ``accepted_by`` work again, until 10.0.0. Use
    ``certificates``.
  - etcd_host_info - ``certificates[].authority`` works again, until 10.0.0. Use ``certificates[].ca``.
bugfixes:
  - etcd_cluster role - with ``etcd_cluster_address`` unset, an existing member keeps its address while its host still
    has it, instead of moving to ``ansible_host``.
