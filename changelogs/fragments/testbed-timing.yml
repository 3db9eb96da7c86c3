---
minor_changes:
  - >-
    test bed - the Molecule verification reports write gaps instead of failing on them. A lost write still fails.
    Waits for a cluster state allow 60 seconds, and ``Writer`` has a new ``deadline`` argument.
