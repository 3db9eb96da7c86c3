---
# An execution environment for the playbooks of this collection, on Fedora or Debian. See docs/integrations/awx.md.
version: 3
images:
  base_image:
    name: quay.io/fedora/fedora:latest
dependencies:
  # The package has this name on Fedora and Debian, and depends on Python.
  python_interpreter:
    package_system: python3-pip
  ansible_core:
    package_pip: ansible-core
  ansible_runner:
    package_pip: ansible-runner
  # Without this key, ansible-builder omits the stage that installs the collection.
  galaxy:
    collections: []
additional_build_files:
  # Built by `ansible-galaxy collection build --output-path extensions/awx`. Delete older artifacts first.
  - src: quorum-etcd-*.tar.gz
    dest: collections
options:
  # Debian's Python cannot install pip by itself.
  skip_pip_install: true
additional_build_steps:
  prepend_base:
    - RUN if command -v apt-get; then
      echo 'APT::Install-Recommends "0";' >/etc/apt/apt.conf.d/99small && apt-get update; fi
  append_galaxy:
    - RUN ansible-galaxy collection install --no-deps collections/quorum-etcd-*.tar.gz
      --collections-path /usr/share/ansible/collections
  append_final:
    - RUN rm -rf /var/lib/apt/lists/*
