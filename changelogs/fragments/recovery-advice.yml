---
bugfixes:
  - restore - each alternative to a failed replay is now a command with the confirmation that it needs.
  - restore, recover - a backup whose time is in the future no longer loses the leases that are longer than one hour.
