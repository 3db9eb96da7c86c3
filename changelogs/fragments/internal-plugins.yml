---
minor_changes:
  - plugins - the short description of each building block of the role starts with ``Internal:``.
  - etcd_host_info - ``service.unchanged_since_start`` reports whether a restart would start what is already running.
  - member_service - ``state=enabled`` enables a unit, and reloads systemd if necessary.
deprecated_features:
  - evaluate, role_check - the role no longer uses these modules. They will be removed in 10.0.0.
  - log_complaints filter, same_release test - the role no longer uses them. They will be removed in 10.0.0.
