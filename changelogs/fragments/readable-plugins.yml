---
minor_changes:
  - Many functions in the private files of ``plugins/`` have new names. Options, return values and codes are unchanged.
  - internal modules - their documentation no longer has examples or sample values.
