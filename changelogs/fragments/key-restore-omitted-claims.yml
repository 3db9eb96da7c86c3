---
bugfixes:
  - >-
    etcd_cluster role - after ``allocation_conflict``, the command that ``restore_keys`` prints for the other keys
    restored StatefulSets and Pods that created an omitted PersistentVolumeClaim anew, and empty. It now leaves out such
    objects, with their owners and dependents.
