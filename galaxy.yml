---
namespace: quorum
name: etcd
version: 1.1.0
readme: README.md
authors:
  - The quorum.etcd founders
description: >-
  Deploy and operate etcd clusters. Add, promote, update and remove members,
  with quorum checks before each change.
license_file: LICENSE
tags:
  - database
  - infrastructure
  - linux
  - etcd
  - cluster
  - membership
  - quorum
  - raft
# A placeholder, because galaxy-importer requires the key. `make home REPOSITORY=URL` sets it and adds the other links.
repository: https://github.com/quorum-etcd/quorum.etcd
# Tests and development tooling are not shipped.
build_ignore:
  - .ansible
  - .ansible-lint
  - .cache
  - .ci
  - .coverage*
  - .editorconfig
  - .github
  - .gitignore
  - .hypothesis
  - .mypy_cache
  - .pre-commit-config.yaml
  - .pytest_cache
  - .ruff_cache
  - .venv
  - .yamllint
  - LICENSES
  - Makefile
  - REUSE.toml
  - build
  - extensions/molecule
  - changelogs/.plugin-cache.yaml
  - changelogs/fragments
  - molecule
  - pyproject.toml
  # All but tests/config.yml and tests/sanity.
  - tests/[!cs]*
  - tests/collections.*
  - tests/small_scope
  - tests/support
  - tests/*.py
  - tools
  - '*.tar.gz'
