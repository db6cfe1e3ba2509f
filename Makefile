# Every target sets up what it needs; none needs another command before it. `make help` lists them,
# but for the parts of the tests, which are in .github/CONTRIBUTING.md.
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
VENV := .venv
BIN := $(VENV)/bin
READY := $(VENV)/.ready
MAKESHIFT := $(VENV)/.makeshift
DEVELOPS := $(VENV)/.develops
SPHINX_READY := $(VENV)/.sphinx
PYTHON_VERSION := $(shell cat .python-version)
RELEASE := $(shell sed -n 's/^version = "\(.*\)"/\1/p' pyproject.toml)
# Options for `make start` and `make rehearse`, e.g. ARGS="--lang zh".
ARGS ?=
# Every program that is started would compile all of its Python anew.
unexport PYTHONDONTWRITEBYTECODE
COMPILE = $(BIN)/uv pip compile --quiet --generate-hashes --no-emit-index-url --no-header \
	--no-emit-package lab-standin
FOR_THE_LAB = --universal --python-version $(PYTHON_VERSION)
# The replica's servers have the Python of Debian 12.
FOR_SERVERS = --python-version 3.11

.PHONY: docs generate version help python setup environment privileges start rehearse test check test-unit test-clients test-containers test-replica test-standin test-setups test-all test-vm rehearse-oracle lint bench lock wheels clean

help: ## Show this list
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:[^#]*## /\t/' | expand -t 16

python: ## Optional: install the lab's Python for the whole machine, beside the system's
	@bash setup.sh --python

setup: $(DEVELOPS) ## Make the Python environment (.venv), with what tests and linters need

# An environment that had to do with another Python is made anew, once the right one is there.
.PHONY: always
$(MAKESHIFT): always
	@case $$("$(or $(PYTHON),python$(PYTHON_VERSION))" -V 2>&1) in "Python $(PYTHON_VERSION)."*) touch $@;; esac

$(READY): requirements.lock pyproject.toml lab/standin/pyproject.toml setup.sh $(wildcard $(MAKESHIFT))
	@bash setup.sh $(VENV)
	@touch $@

$(DEVELOPS): requirements-dev.lock $(READY)
	@bash setup.sh $(VENV) requirements-dev.lock
	@touch $@ $(SPHINX_READY)

$(SPHINX_READY): docs/requirements.lock $(READY)
	@bash setup.sh $(VENV) docs/requirements.lock
	@touch $@

environment: $(READY) ## Make the Python environment (.venv) with only what the lab needs

# Before anything is installed, so with the system's Python, if that can run lab.core.
privileges: ## Check that this user may run a replica
	@! python3 -c 'import sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null || \
		$(if $(findstring zh,$(ARGS)),LAB_LANG=zh) python3 -B -m lab.core.privileges

# For the tests that use containers. The lab's commands and `make test` see to Docker themselves.
.PHONY: docker
docker: privileges $(DEVELOPS)
	@$(BIN)/python -c 'from tests import smoke; raise SystemExit(smoke.find_why_docker_is_unusable() or None)'

NEXT_en = Open the report in a browser. To run the default suite:
NEXT_zh = 请用浏览器打开报告。运行标准演练：
start: privileges $(READY) ## Begin here: set everything up, and rehearse one failover
	@$(BIN)/lab rehearse 3.1-one-node --trigger freeze --target active --switch-off $(ARGS)
	@echo '$(if $(findstring zh,$(ARGS) $(or $(LAB_LANG),$(LC_ALL),$(LANG))),$(NEXT_zh),$(NEXT_en))'
	@echo '  sudo make rehearse$(if $(ARGS), ARGS="$(ARGS)")'

rehearse: $(READY) ## Build the replica, run the default suite on it, print the verdicts
	@$(BIN)/lab rehearse $(ARGS)

ENGINE ?= oracle-xe
# DOCTOR_ONLY=yes leaves the suite out.
# Status 3 of `lab doctor`: a step failed, but the database opens.
rehearse-oracle: export LAB_NAME = suite-$(ENGINE)
rehearse-oracle: $(READY) ## The same on Oracle XE (or ENGINE=oracle-free); then pack the results and logs to send back
	@trap '$(BIN)/lab down' EXIT; \
	$(BIN)/lab down >/dev/null && $(BIN)/lab doctor --engine $(ENGINE) --size tiny && doctor=0 || doctor=$$?; \
	case $$doctor in 0 | 3) $(if $(filter yes,$(DOCTOR_ONLY)),true,$(BIN)/lab rehearse --engine $(ENGINE) --size tiny $(ARGS));; esac && (exit $$doctor) && status=0 || status=$$?; \
	$(BIN)/lab doctor --engine $(ENGINE) --bug-report; exit $$status

STANDIN = lab/standin/src/standin/tests
UNIT = tests/unit tests/docs $(STANDIN)/sql
CLIENTS = $(STANDIN)/wire tests/integration
CONTAINERS = tests/machine
REPLICA = tests/hosts tests/replica
# As many tests at a time as there are processors; those of one file share what they set up.
SIDE_BY_SIDE = -q -n auto --dist loadfile

# These are in `make test`, so `make check` leaves them out.
DRIVERS = $(addprefix $(STANDIN)/wire/,test_clients.py test_whole_standin.py test_types.py test_node_client.py)
ROLES = $(sort $(wildcard $(patsubst ansible/roles/%,tests/hosts/test_%*.py,$(wildcard ansible/roles/*))))
FAILOVER = tests/replica/test_one_failover.py

test: $(DEVELOPS) ## The quick tests, real drivers, the roles' tests and one failover; takes minutes
	@$(BIN)/python -m tests.smoke --quick $(UNIT) --drivers $(DRIVERS) --replica $(ROLES) $(FAILOVER)

# The replica comes last and alone, because its rehearsals are judged by time.
check: export PYTEST_ADDOPTS += $(addprefix --ignore=,$(DRIVERS) $(ROLES) $(FAILOVER))
check: privileges $(DEVELOPS) ## After `make test`, before a pull request: lint, and the other tests that are not marked thorough
	@$(MAKE) --no-print-directory -j 2 --output-sync test-images $(LINT) test-containers test-clients test-slow-unit
	@$(MAKE) --no-print-directory test-replica

test-images: docker $(DEVELOPS)
	@$(BIN)/python -m tests.images

test-unit: $(DEVELOPS)
	@$(BIN)/pytest $(SIDE_BY_SIDE) $(UNIT)

test-slow-unit: $(DEVELOPS)
	@$(BIN)/pytest $(SIDE_BY_SIDE) -m "slow and not (thorough or style)" $(UNIT)

test-clients: $(DEVELOPS)
	@$(BIN)/pytest $(SIDE_BY_SIDE) $(CLIENTS)

test-containers: docker $(DEVELOPS)
	@$(BIN)/pytest --timeout 1800 $(CONTAINERS)

test-replica: docker $(DEVELOPS)
	@$(BIN)/pytest --timeout 3600 --durations 10 $(REPLICA)

test-standin: docker $(DEVELOPS)
	@$(BIN)/pytest -m "" $(SIDE_BY_SIDE) $(STANDIN) tests/integration/sample/his tests/integration/replica tests/integration/services/dbclient
	@$(BIN)/pytest -m "" tests/machine/test_standin_*.py

.PHONY: box
box: $(READY) ## Build Vagrant boxes in dist/, with a new bundle inside or with BUNDLE=FILE; PROVIDERS="libvirt virtualbox"
	@bash .ci/box/build "$(BUNDLE)"

test-vm:
	@bash tests/vm/run $(or $(ARGS),programs trixie)

# tests/tiers.py refuses skips, takes one case of each long table, and omits what has passed.
TIER = $(BIN)/pytest -p tests.tiers -m ""
SHARD ?= 1/1
SLICE = --group $(subst /, --splits ,$(SHARD))

.PHONY: test-images test-slow-unit all-local all-replica all-rehearsals
test-all: $(DEVELOPS) ## Every test, with one case of each long table (or CASES=all); takes hours, and goes on where it was stopped. SHARD=2/8 runs a part
	@$(MAKE) --no-print-directory -j 1 --keep-going $(if $(filter 1/%,$(SHARD)),lint all-local test-setups) all-replica all-rehearsals

# The thorough ones of these tests mostly wait, so each processor takes two.
all-local: docker $(DEVELOPS)
	@$(TIER) $(SIDE_BY_SIDE) -n $$((2 * $$(nproc))) --timeout 1800 $(UNIT) $(CLIENTS) $(CONTAINERS)

all-replica: docker $(DEVELOPS)
	@$(TIER) -v --timeout 3600 $(SLICE) $(REPLICA)

test-setups: docker $(DEVELOPS)
	@$(TIER) -v -s -k "$(SETUPS)" tests/setups.py

all-rehearsals: export LAB_NAME = rehearsals
all-rehearsals: export LAB_RUNS = $(CURDIR)/.lab/test-runs/$(RELEASE)
all-rehearsals: $(DEVELOPS)
	@trap '$(BIN)/lab down' EXIT; $(TIER) -v $(SLICE) --durations-path tests/rehearsals/durations.json tests/rehearsals
	@$(BIN)/lab bench mutants
	@$(BIN)/python -m tests.replica.recount "$$LAB_RUNS"/*/2*

LINT = lint-python lint-ansible lint-docs lint-shell lint-scripts lint-yaml lint-style
lint: $(DEVELOPS) ## ruff, mypy, shellcheck, ansible-lint, yamllint, the project's rules of style, and the build of the documentation
	@$(MAKE) --no-print-directory -j 2 --output-sync $(LINT)

# Most scripts have no extension, so they are found by the interpreter in their first line.
scripts = $(shell find ansible .ci setup.sh -type f ! -name '*.pyc' -exec awk 'FNR == 1 && /^.!.*$(1)/ {print FILENAME}' {} +)
PYTHON_SCRIPTS = $(sort $(call scripts,python) $(shell find ansible -name '*.py'))
SHELL_SCRIPTS = $(sort $(call scripts,sh) $(shell find ansible lab -name '*.sh' ! -path '*/bin/*'))

.PHONY: lint-python lint-scripts lint-shell lint-yaml lint-ansible lint-docs lint-style
lint-python:
	@$(BIN)/ruff check .
	@$(BIN)/ruff format --check .
	@$(BIN)/lint-imports --no-cache --no-logo
	@$(BIN)/mypy

# After lint-python, to reuse mypy's cache.
lint-scripts: lint-python
	@$(BIN)/ruff check $(PYTHON_SCRIPTS)
	@$(BIN)/ruff format --check $(PYTHON_SCRIPTS)
	@$(BIN)/mypy --scripts-are-modules --no-warn-unused-configs $(PYTHON_SCRIPTS)

# A template is checked with a placeholder for each Jinja expression.
lint-shell:
	@command -v shellcheck >/dev/null || { echo "lint: shellcheck is missing. Run: sudo apt install shellcheck" >&2; exit 2; }
	@shellcheck $(filter-out %.j2,$(SHELL_SCRIPTS))
	@for template in $(filter %.j2,$(SHELL_SCRIPTS)); do \
		sed -E 's/\{\{[^}]*\}\}/value/g; s/\{%[^}]*%\}//g' $$template | shellcheck - || { echo "in $$template"; exit 1; }; \
	done

# Only the files with the mark, because collecting all tests takes longer than running these.
lint-style:
	@$(BIN)/pytest -q -m style $$(grep -rlF --include='test_*.py' pytest.mark.style tests)

lint-yaml:
	@$(BIN)/yamllint .

lint-ansible:
	@PATH=$(CURDIR)/$(BIN):$$PATH $(BIN)/python -m tests.lint_ansible --offline --profile production ansible

# Always from the start: an incremental build misses changed code, and a link to a heading that is gone.
lint-docs:
	@rm -rf build/html build/doctrees
	@$(BIN)/python -m sphinx --quiet --fail-on-warning --conf-dir docs --doctree-dir build/doctrees . build/html

docs: $(SPHINX_READY) ## Build the documentation site in build/html; a broken link is an error
	@$(MAKE) --no-print-directory lint-docs
	@echo "Open $(CURDIR)/build/html/index.html"

bench: $(DEVELOPS) ## List the benchmarks, or run one: ARGS=takeover, ARGS=mutants
	@$(BIN)/lab bench $(or $(ARGS),--help)

wheels: docs ## Write the lab's wheel to dist/
	@rm -rf dist/*.whl
	@LAB_WHEEL_HTML=build/html $(BIN)/uv build --quiet --python $(BIN)/python --no-build-isolation --wheel --out-dir dist
	@ls dist/*.whl

# requirements-dev.lock is the workspace's lock. The others are extracts of it, but for Locust's, which runs on its own.
UPGRADE ?= --upgrade
lock: $(DEVELOPS) ## Resolve the dependencies again and write the lock files; UPGRADE= keeps the versions
	@$(COMPILE) $(UPGRADE) $(FOR_THE_LAB) --all-extras --group dev -o requirements-dev.lock pyproject.toml
	@$(COMPILE) $(FOR_THE_LAB) --all-extras --group run -c requirements-dev.lock -o requirements.lock pyproject.toml
	@$(COMPILE) $(FOR_THE_LAB) --group docs -c requirements-dev.lock -o docs/requirements.lock
	@$(COMPILE) $(FOR_SERVERS) --group standin -c requirements-dev.lock -o lab/standin/image/requirements.lock
	@$(COMPILE) $(FOR_SERVERS) --group his -c requirements-dev.lock -o lab/sample/his/requirements.lock
	@$(COMPILE) $(FOR_SERVERS) --group cashier -c requirements-dev.lock -o lab/sample/cashier/requirements.lock
	@$(COMPILE) $(UPGRADE) $(FOR_SERVERS) --group locust -o lab/services/locust_runner/requirements.lock

clean: ## Remove the lab of this checkout, its images and the Python environment
	@if [ -x $(BIN)/lab ]; then $(BIN)/lab down --purge; fi
	@rm -rf $(VENV) $(VENV)-python build .mypy_cache .ruff_cache .pytest_cache

generate: setup ## Renew the reference, the runbooks, the schemas and the Chinese catalogue; list what is to be translated
	@$(BIN)/python -m tests.docs.generate

VERSIONED = pyproject.toml lab/standin/pyproject.toml lab/site/example/.ci/lab-version docs/how-to/install.md docs/zh/how-to/install.md
version: ## Set the version everywhere: VERSION=2.5.0
	@[[ "$(VERSION)" =~ ^[0-9]+\.[0-9]+\.[0-9]+$$ ]] || { echo "version: VERSION needs three numbers. Run: make version VERSION=$(RELEASE)" >&2; exit 2; }
	@sed -i -E 's/(^|^version = "|failover_lab-)$(subst .,\.,$(RELEASE))\b/\1$(VERSION)/' $(VERSIONED)
	@$(MAKE) --no-print-directory setup
