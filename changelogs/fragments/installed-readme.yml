---
bugfixes:
  - packaging - the README of the installed collection linked to paths that only a checkout has.
