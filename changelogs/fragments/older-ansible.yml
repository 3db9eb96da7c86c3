---
minor_changes:
  - Support ansible-core 2.14 and newer, with Python 3.9 or newer on the controller. The packages of Debian 12, RHEL 9
    and Ubuntu 24.04, and Automation Platform 2.5, are enough.
  - etcd_cluster role - refuse an older ansible-core with ``ansible_unsupported``, and a host's Python older than 3.8
    with ``python_unsupported``, instead of failing with a Python error.
