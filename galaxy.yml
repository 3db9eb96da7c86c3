---
namespace: quorum
name: etcd
version: 0.1.0
readme: README.md
authors:
  - The quorum.etcd founders
description: >-
  Membership of etcd clusters: add, promote, update and remove members without losing the quorum,
  with a plan, refusals that explain themselves, and waits that say what they wait for.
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
# A fork sets these four with `make home REPOSITORY=https://...`.
repository: https://github.com/quorum-etcd/quorum.etcd
documentation: https://quorum-etcd.github.io/quorum.etcd/
homepage: https://github.com/quorum-etcd/quorum.etcd
issues: https://github.com/quorum-etcd/quorum.etcd/issues
# A managed node needs Python, the controller ansible-core. The role signs certificates of private CAs with this one.
dependencies:
  community.crypto: '>=2.22.0'
# Users get what they can use; the tests stay in the repository.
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
  - antsibull-nox.toml
  - build
  - extensions/molecule
  - changelogs/.plugin-cache.yaml
  - molecule
  - noxfile.py
  - pyproject.toml
  # All but tests/config.yml and tests/sanity.
  - tests/[!cs]*
  - tools
  - tests/small_scope
  - tests/*.py
  - '*.tar.gz'
