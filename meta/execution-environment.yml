---
# Dependencies for ansible-builder. For a complete execution environment definition, see
# extensions/awx/execution-environment.yml.
version: 1
dependencies:
  python: meta/ee-requirements.txt
  system: meta/ee-bindep.txt
