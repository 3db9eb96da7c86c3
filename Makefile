# The commands of the checkout. Each sets up what it needs in .venv by itself; `make` alone lists them.
SHELL := /bin/bash
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

# An interpreter to build .venv with, where the first Python >= 3.11 on PATH is not the one to take.
export PYTHON
export PATH := $(CURDIR)/.venv/bin:$(PATH)
export ANSIBLE_HOME := $(CURDIR)/.ansible
export ANSIBLE_COLLECTIONS_PATH := $(CURDIR)/.cache/collections
# Where Python may not keep what it compiles, each of the thousand processes of the tests compiles it all again.
unexport PYTHONDONTWRITEBYTECODE
export MOLECULE_GLOB := molecule/*/molecule.yml

BOOTSTRAP = $(or $(PYTHON),$(firstword $(shell PATH="$(subst $(CURDIR)/.venv/bin:,,$(PATH))" command -v python3 python)))
PYTEST := .venv/bin/python -m pytest -p tests.left_out
ETCD_RELEASES := .venv/bin/python -m etcd_testbed releases

.PHONY: help
help: ## Lists the commands
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-13s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: environment
environment:
	@test -n "$(BOOTSTRAP)" || { echo "error: no Python found: install Python 3.11 or newer"; exit 1; }
	@$(BOOTSTRAP) tools/environment.py

# What cannot be had is a failure on CI, and elsewhere the tests that need it say so.
# RELEASES=latest, or a list of versions, fetches only those.
.PHONY: releases
releases: environment
	@$(ETCD_RELEASES) --brief --fetch $(RELEASES) || { [ -z "$$CI" ] && $(ETCD_RELEASES) --fetch-maintained; }

.PHONY: demo
demo: environment ## A real cluster grows, loses a member, is mended and shrinks, while a writer keeps writing
	@$(ETCD_RELEASES) --fetch-maintained
	@.venv/bin/python -m tools.demo

.PHONY: drill
drill: environment releases images ## Breaks a real cluster three ways, and lets you mend it [ARGS="--mend" or ARGS=full]
	@.venv/bin/python -m tools.drill $(ARGS)

.PHONY: test
test: environment ## What a change must pass: lint, unit tests, modules and main scenarios on one etcd [PART=unit]
	@.venv/bin/python -m tools.run_all test $(PART)

.PHONY: test-all
test-all: environment ## Every test, on every supported etcd release [PART="lint molecule"]
	@.venv/bin/python -m tools.run_all test-all $(PART)

UNIT_TESTS := tests/unit tools/tests
.PHONY: unit
unit: environment ## Tests of the collection's parts, no cluster needed [ARGS="-k name"] [COVERAGE=1]
	@$(PYTEST) $(UNIT_TESTS) -q -n $$(nproc) --dist worksteal $(if $(COVERAGE),--cov --cov-report=) $(ARGS)
	@if [ "$(COVERAGE)" = 1 ]; then .venv/bin/coverage report; fi
	@if [ -n "$(COVERAGE)" ]; then .venv/bin/coverage report --include='*/_core/*' --fail-under=100; fi

# One process: Hypothesis draws constants from the imported modules, so the order of the tests affects the examples.
.PHONY: properties
properties: environment ## The property tests alone [SEED=7 or SEED=random] [CORE_EXAMPLES=5000]
	@seed=$(subst random,$$RANDOM,$(SEED)); [ -z "$$seed" ] || echo "SEED=$$seed"; \
	PYTHONHASHSEED=0 $(PYTEST) $(UNIT_TESTS) -q -m hypothesis $${seed:+--hypothesis-seed=$$seed} $(ARGS)

.PHONY: interface
interface: environment ## Adds new public names to the interface snapshot
	@PYTHONPATH=.cache/collections .venv/bin/python -m tools.interface

.PHONY: images
images: environment ## Container images for the tests, where there is a Docker engine
	@.venv/bin/python -m etcd_testbed.images build --if-engine

.PHONY: molecule
molecule: environment releases images ## Scenarios on hosts in containers [SCENARIO=name]
	@.venv/bin/python -m tools.scenarios $(SCENARIO)

.PHONY: kills
kills: environment releases images ## A roll killed between any two tasks that may change something [HOP=3.6.16-3.7.3]
	@QUORUM_ETCD_HOPS=$(or $(HOP),3.6.16-3.7.3) .venv/bin/python -m tools.scenarios role_killed

# IMAGES= skips building the container images.
IMAGES := images
TESTS := tests/integration
.PHONY: integration
integration: environment releases $(IMAGES) ## Modules and playbooks against real clusters [TESTS=path ARGS="-k name"]
	@.venv/bin/python -m tools.run_integration $(TESTS) $(ARGS)

.PHONY: targets
targets: environment releases ## Each module as ansible-test runs it: tests/integration/targets [TARGET=etcd_member]
	@.venv/bin/python -m tools.targets $(TARGET)

.PHONY: compatibility
compatibility: environment releases images ## Each ansible-core and Python, or one etcd; writes docs/reference/compatibility.md [RELEASE=3.6.16 PART=integration]
	@.venv/bin/python -m tools.compatibility "$(RELEASE)" $(PART)

.PHONY: quick
quick: environment ## Fast linters, unit tests, and one case of each fast module test
	@.venv/bin/python -m tools.run_all quick

.PHONY: bare
bare: environment ## Demo and quick tests on a machine that has git, make and Python alone
	@.venv/bin/python -m tools.bare_machine

.PHONY: exhaustive
exhaustive: environment ## Plans for every cluster of up to five members, held against etcd's own rules [MEMBERS=4]
	@PYTHONPATH=.cache/collections .venv/bin/python -m tests.small_scope $(MEMBERS)

.PHONY: robustness
robustness: environment releases ## Random membership histories with faults, on real clusters [MINUTES=10 SEED=7 ARGS="--release 3.5"]
	@PYTHONPATH=.cache/collections .venv/bin/python -m tests.robustness run --minutes $(or $(MINUTES),1) $(if $(SEED),--seed $(SEED)) $(ARGS)

.PHONY: track-record
track-record: environment releases ## Finds etcd's known bugs of membership again, on its releases [ARGS="learner-update --release 3.5"]
	@PYTHONPATH=.cache/collections .venv/bin/python -m tests.robustness track-record $(ARGS)

.PHONY: mutation
mutation: environment releases ## Plants mistakes in the collection one by one; says which test caught each [ARGS="learner"]
	@.venv/bin/python -m tools.mutation $(ARGS)

.PHONY: matrix
matrix: environment ## Unit tests on each supported pair of ansible-core and Python that is here [PAIR=2.19-3.11]
	@.venv/bin/python -m tools.matrix $(PAIR)

.PHONY: lint
lint: environment ## ansible-test sanity, ansible-lint, antsibull-docs, ruff, mypy, build, install, site [GATE=name]
	@.venv/bin/python -m tools.lint $(GATE)

.PHONY: bench
bench: environment releases ## Ratios measured side by side: tasks, test bed, write availability [ARGS=tasks]
	@.venv/bin/python -m tools.benchmarks $(ARGS)

.PHONY: format
format: environment ## Lays out the Python code the way that lint accepts
	@.venv/bin/ruff check --quiet --fix-only --select I .
	@.venv/bin/ruff format .

.PHONY: changelog
changelog: environment ## Writes CHANGELOG.md and .rst from changelogs/fragments and the modules that are there
	@.venv/bin/antsibull-changelog release --update-existing --refresh --reload-plugins

.PHONY: release
release: environment releases ## Runs test-all, builds a release, tries its artifact out, and makes the tag [VERSION=1.2.3]
	@.venv/bin/python -m tools.release $(VERSION) $(if $(PUBLISH),--publish)

.PHONY: home
home: environment ## Says where this collection and its site live, as a fork does once [REPOSITORY=https://... SITE=]
	@.venv/bin/python -m tools.home "$(REPOSITORY)" "$(SITE)"

.PHONY: docs
docs: environment ## Builds the HTML documentation into build/docs
	@.venv/bin/python -m tools.lint.site
