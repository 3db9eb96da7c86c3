---
minor_changes:
  - etcd_data_dir_snapshot - if the temporary etcd fails, report its fatal line instead of the end of its stack trace.
