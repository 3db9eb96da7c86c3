---
minor_changes:
  - >-
    etcd_cluster role - the name of a task that may have nothing to do says so, such as ``Open the firewall ports, if
    requested``.
  - status, check - ``clock_skew`` also reports a controller whose clock differs from all hosts by over ten minutes.
bugfixes:
  - >-
    etcd_cluster role - a lost host that Ansible has dropped from the play, for example while it gathered facts, is
    refused with ``host_unreachable`` and the steps that ``deploy`` prints. The former advice left its member in the
    cluster. ``recover`` continues without such a host.
  - etcd_cluster role - a refusal names ``--limit`` or ``serial`` only if the run uses it.
  - >-
    remove, maintain, uninstall, downgrade - no longer warn of findings that the run resolves, such as a dead member
    that is being removed. ``maintain`` ends with the findings that remain.
  - deploy, replace - no longer warn of the fault tolerance after a removal that further membership changes follow.
  - deploy, rotate_certificates - no longer warn of an expiring CA that the run replaces.
  - >-
    status, check - if only a wrong clock makes a certificate invalid, the next step is to correct the clock, and no
    longer to renew it or to replace the CAs. A clock that is ahead gives ``certificate_unusable`` instead of
    ``certificate_expired``.
  - modules - a server certificate that is not valid yet points to the clocks instead of ``ca_cert``.
  - >-
    etcd_cluster role - the summary says whether a timer was installed, updated, restarted or corrected, and on which
    hosts. ``maintain`` reports freed space and disarmed alarms separately.
