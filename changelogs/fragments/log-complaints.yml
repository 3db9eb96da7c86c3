---
bugfixes:
  - log_complaints - return panics, fatal errors of the Go runtime and lines in the console format, and leave out more of
    the warnings that etcd logs at every start.
