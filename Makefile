# Development targets. Each installs its dependencies in .venv; `make` lists them.
SHELL := /bin/bash
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

# The interpreter for .venv. Defaults to the first Python >= 3.15 on PATH. Naming another one rebuilds .venv.
export PYTHON
export PATH := $(CURDIR)/.venv/bin:$(PATH)
export ANSIBLE_HOME := $(CURDIR)/.ansible
export ANSIBLE_COLLECTIONS_PATH := $(CURDIR)/.cache/collections
# Without cached bytecode, every test process would recompile all of its imports.
unexport PYTHONDONTWRITEBYTECODE
export MOLECULE_GLOB := molecule/*/molecule.yml

BOOTSTRAP = $(or $(PYTHON),$(firstword $(shell PATH="$(subst $(CURDIR)/.venv/bin:,,$(PATH))" command -v python3 python)))
PYTEST := .venv/bin/python -m pytest -p tests.support.left_out
ETCD_RELEASES := .venv/bin/python -m etcd_testbed releases

.PHONY: help
help: ## List the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-13s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: environment
environment:
	@test -n "$(BOOTSTRAP)" || { echo "error: no Python found: install Python 3.15 or newer"; exit 1; }
	@$(BOOTSTRAP) tools/environment.py

LOCK := .venv/bin/uv pip compile --quiet --universal --python-version 3.15 --no-annotate --custom-compile-command "make lock"
.PHONY: lock
lock: environment ## Pin the development dependencies of tests/*.in [ARGS=--upgrade or ARGS="--upgrade-package ruff"]
	@$(LOCK) tests/requirements.in --output-file tests/requirements.txt $(ARGS)
	@$(LOCK) tests/collections.in --output-file tests/collections.txt --no-deps $(ARGS)

# A failed download is an error in CI. Elsewhere, the tests that need that version are skipped.
# RELEASES=latest, or a list of versions, fetches only those.
.PHONY: releases
releases: environment
	@$(ETCD_RELEASES) --brief --fetch $(RELEASES) || { [ -z "$$CI" ] && $(ETCD_RELEASES) --fetch-maintained; }

.PHONY: demo
demo: environment ## Grow, repair and shrink a local cluster under continuous writes
	@$(ETCD_RELEASES) --fetch-maintained
	@.venv/bin/python -m tools.demo

.PHONY: tutorial
tutorial: RELEASES := latest
tutorial: environment releases images ## Start the hosts of docs/tutorial.md as containers, and open a shell
	@.venv/bin/python -m tools.tutorial

.PHONY: drill
drill: environment releases images ## Practice repairing three cluster failures [ARGS=--fix or ARGS=full]
	@.venv/bin/python -m tools.drill $(ARGS)

.PHONY: test
test: environment ## Run the linters, unit tests, fast module tests and main scenarios [PART=unit, or PART=rest for the rest of CI]
	@.venv/bin/python -m tools.run_all test $(PART)

.PHONY: test-all
test-all: environment ## Run all tests on all supported etcd versions [PART="lint molecule"]
	@.venv/bin/python -m tools.run_all test-all $(PART)

UNIT_TESTS := tests/unit tools/tests
FULLY_COVERED := plugins/module_utils/_core plugins/plugin_utils/_steps
COVERED = $(if $(filter core,$(COVERAGE)),$(addprefix --cov=,$(FULLY_COVERED)),--cov)
.PHONY: unit
unit: environment ## Run the unit tests; needs no cluster [UNIT_TESTS=path] [ARGS="-k name"] [COVERAGE=1]
	@$(PYTEST) $(UNIT_TESTS) -q -n $$(nproc) --dist worksteal $(if $(COVERAGE),$(COVERED) --cov-report=) $(ARGS)
	@if [ "$(COVERAGE)" = 1 ]; then .venv/bin/coverage report; fi
	@if [ -n "$(COVERAGE)" ]; then .venv/bin/coverage report --include='*/_core/*,*/_steps/*' --fail-under=100; fi

# One process: Hypothesis draws constants from the imported modules, so the order of the tests affects the examples.
.PHONY: properties
properties: environment ## Run only the property-based tests [SEED=7 or SEED=random] [CORE_EXAMPLES=5000]
	@seed=$(subst random,$$RANDOM,$(SEED)); [ -z "$$seed" ] || echo "SEED=$$seed"; \
	PYTHONHASHSEED=0 $(PYTEST) $(UNIT_TESTS) -q -m hypothesis $${seed:+--hypothesis-seed=$$seed} $(ARGS)

.PHONY: generate
generate: environment ## Update the generated parts of the documentation
	@PYTHONPATH=.cache/collections .venv/bin/python -m tools.docs

.PHONY: images
images: environment ## Build the test container images, if Docker is available
	@.venv/bin/python -m etcd_testbed.images build --if-engine

.PHONY: molecule
molecule: environment releases images ## Run the Molecule scenarios in containers [SCENARIO=name]
	@.venv/bin/python -m tools.scenarios $(SCENARIO)

.PHONY: kills
kills: environment releases images ## Interrupt a rolling upgrade after every task or call that makes a change [HOP=3.6-3.7]
	@$(if $(HOP),$(ETCD_RELEASES) --brief --fetch $(subst -, ,$(HOP)))
	@QUORUM_ETCD_HOPS=$(or $(HOP),3.6-3.7) .venv/bin/python -m tools.scenarios role_killed

# IMAGES= skips building the container images.
IMAGES := images
TESTS := tests/integration
.PHONY: integration
integration: environment releases $(IMAGES) ## Test modules and playbooks against real clusters [TESTS=path ARGS="-k name"]
	@.venv/bin/python -m tools.run_integration $(TESTS) $(ARGS)

MEMBER_TESTS := $(addprefix tests/unit/plugins/module_utils/,_core/member _operations/member _module/test_etcd_member.py) \
	tests/integration/modules/test_member*.py
# Ten workers, because these tests mostly wait for etcd.
.PHONY: test-member
test-member: ## Run the unit tests of etcd_member, and one case of each of its fast tests on real clusters [ARGS="-k name"]
	@$(MAKE) integration RELEASES=latest IMAGES= TESTS="$(MEMBER_TESTS)" \
		ARGS='--one-release --quick -n 10 -m "not expensive and not hypothesis" $(subst ','\'',$(ARGS))'

.PHONY: targets
targets: environment releases ## Run the ansible-test integration targets [TARGET=etcd_member]
	@.venv/bin/python -m tools.targets $(TARGET)

.PHONY: compatibility
compatibility: environment releases images ## Test all ansible-core and Python versions, or one etcd version, and update the docs [RELEASE=3.6 PART=integration]
	@$(if $(filter 3.%,$(RELEASE)),$(ETCD_RELEASES) --brief --fetch $(RELEASE))
	@.venv/bin/python -m tools.compatibility "$(RELEASE)" $(PART)

.PHONY: quick
quick: environment ## Run the fast linters, the fast unit tests, and one case of each fast module test
	@.venv/bin/python -m tools.run_all quick

.PHONY: bare
bare: environment ## Run the demo and the quick tests on a system with only git, make and Python
	@.venv/bin/python -m tools.bare_machine

.PHONY: exhaustive
exhaustive: environment ## Check the plans and the next steps for all clusters of up to five members [MEMBERS=4]
	@PYTHONPATH=.cache/collections .venv/bin/python -m tests.small_scope $(MEMBERS)

ROBUSTNESS := PYTHONPATH=.cache/collections .venv/bin/python -m tests.robustness
.PHONY: robustness
robustness: environment releases ## Run random membership changes with faults, then life cycles [MINUTES=10 SEED=7 ARGS="--release 3.5"]
	@$(ROBUSTNESS) run --minutes $(or $(MINUTES),1) $(if $(SEED),--seed $(SEED)) $(ARGS)
	@$(if $(ARGS),,$(MAKE) life-cycles MINUTES=$(or $(MINUTES),5) ARGS=--if-available)

.PHONY: life-cycles
life-cycles: environment releases images ## Take clusters through random playbooks, inventory changes and faults [MINUTES=60 SEED=7 ARGS="--commit HEAD~"]
	@$(ROBUSTNESS) life-cycles $(if $(MINUTES),--minutes $(MINUTES) --runs 1000) $(if $(SEED),--seed $(SEED)) $(ARGS)

.PHONY: disasters
disasters: environment releases ## Check every restore and recovery after random disasters [MINUTES=30 SEED=7 ARGS="--runs 1"]
	@$(ROBUSTNESS) disasters $(if $(MINUTES),--minutes $(MINUTES)) $(if $(SEED),--seed $(SEED)) $(ARGS)

.PHONY: track-record
track-record: environment releases ## Try to reproduce known etcd membership bugs [ARGS="learner-update --release 3.5"]
	@$(ROBUSTNESS) track-record $(ARGS)

# MODE=arguments runs only unit tests, so it needs no etcd.
DROPS_ARGUMENTS = $(filter arguments,$(MODE))
.PHONY: mutation
mutation: environment $(if $(DROPS_ARGUMENTS),,releases) ## Inject bugs one at a time and report which test catches each [ARGS="learner"] [MODE=arguments]
ifeq ($(DROPS_ARGUMENTS),)
	@.venv/bin/python -m tools.mutation $(ARGS)
else
	@PYTHONPATH=.cache/collections .venv/bin/python -m tools.mutation.arguments $(ARGS)
endif

.PHONY: matrix
matrix: environment ## Run the unit tests on each available pair of ansible-core from 2.18 and Python [PAIR=2.19-3.11]
	@.venv/bin/python -m tools.matrix $(PAIR)

.PHONY: sanity
sanity: environment ## Run ansible-test sanity with each ansible-core from 2.18 [PAIR=2.19-3.11]
	@.venv/bin/python -m tools.matrix --sanity $(PAIR)

.PHONY: lint
# reuse skips only the ignored directories that have a file when it starts.
lint: environment ## Run ansible-test sanity, ansible-lint, ruff, mypy, and the package and docs checks [GATE=name]
	@mkdir -p .ansible && touch .ansible/.keep
	@.venv/bin/python -m tools.lint $(GATE)

.PHONY: bench
bench: environment releases ## Run the benchmarks [ARGS=tasks|imports|testbed|availability|snapshot|role|checks|restore|backups|transfers|archive|bucket|clients|suite]
	@PYTHONPATH=$(ANSIBLE_COLLECTIONS_PATH) .venv/bin/python -m tools.benchmarks $(ARGS)

.PHONY: format
format: environment ## Format the Python code and sort its imports
	@.venv/bin/ruff check --quiet --fix-only --select I .
	@.venv/bin/ruff format .

.PHONY: changelog
changelog: environment ## Generate the changelog from the fragments so far; `make release` does this, contributors do not
	@.venv/bin/python -m tools.changelog

.PHONY: release
release: environment releases ## Run test-all, then build, test and tag a release [VERSION=1.2.3]
	@.venv/bin/python -m tools.release $(VERSION) $(if $(PUBLISH),--publish)

.PHONY: home
home: environment ## Set the repository and documentation URLs [REPOSITORY=https://... SITE=https://...]
	@.venv/bin/python -m tools.home "$(REPOSITORY)" "$(SITE)"

.PHONY: docs
docs: environment ## Build the HTML documentation in build/docs
	@.venv/bin/python -m tools.lint.site
