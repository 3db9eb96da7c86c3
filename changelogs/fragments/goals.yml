---
bugfixes:
  - etcd_data_dir_snapshot - an existing ``dest`` counts only if it was made from the data that is now in ``data_dir``. Any other snapshot is renamed to the path in ``set_aside``, and a new one takes its place. ``rehearse_with`` also applies to an existing snapshot.
  - etcd_snapshot - with ``state=present``, an existing ``dest`` counts only if it is a snapshot of the cluster at ``endpoints``. Any other snapshot is renamed to the path in ``set_aside``, and a new one takes its place.
  - etcd_members inventory plugin, etcd_alarm_info - fail if the endpoints belong to several clusters or show a split brain, instead of describing one of them.
  - etcd_cluster_info - ``healthy`` is false if the endpoints belong to several clusters.
  - etcd_cluster role - hold the installed packages that ``etcd_cluster_packages`` stands for, also for files, URLs and provided names, and the package that has the etcd binary. The hold is read back, and ``check`` and ``deploy`` notice a missing one with dnf and zypper too.
