# Grey: the commands a person types. `make` alone explains them. The real build is CMake's
# (CMakePresets.json); this file only spares you the flags.
.DEFAULT_GOAL := help
.PHONY: help deps build pgo demo install uninstall docs test asan tsan clang coverage asio bench instructions compare fuzz format \
  format-check lint model determinism clean

JOBS ?= $(shell nproc)
PRESET ?= release
# Regular expression of the tests to run: make test TESTS='Ring.*'
TESTS ?= .
# Only the tests with this label (threads, processes), and only what they need is built:
# make tsan LABEL=threads
LABEL ?=
FUZZ_SECONDS ?= 60
# make determinism: the builds that are compared with release, and simulated runs of each.
DETERMINISM_PRESETS ?= clang-dev
DETERMINISM_SEEDS ?= 60
# make compare: more flags of grey-compare (--help explains them).
COMPARE ?=
# make install: where to, and what to put in front of that (for packages).
PREFIX ?= /usr/local
DESTDIR ?=
# What lint gives to clang-tidy: "changed" (since the merge base with main), "product" or "all".
TIDY ?= changed

space := $(subst ,, )
# Two for each test that keeps a processor busy, and one more for a test that mostly waits.
slots = $(shell echo $$((2 * $(JOBS) + 1)))
ctest = ctest --test-dir build/$(1) -j $(slots) --output-on-failure --no-tests=error -R '$(TESTS)' \
  $(if $(LABEL),-L '^($(subst $(space),|,$(strip $(LABEL))))$$') --output-junit ctest.xml
compile = cmake --preset $(1) && \
  cmake --build build/$(1) -j $(JOBS) $(if $(LABEL),--target $(addsuffix _tests,$(LABEL)))

help:
	@echo 'Grey: a linearizable, replicated store on io_uring. Commands:'
	@echo
	@echo '  make demo          a three-node cluster, a real import, a node killed; checks every byte'
	@echo '  make test          install what is missing, build, run all tests'
	@echo
	@echo '  make build         only build (build/$(PRESET)); PRESET=dev compiles a change fastest'
	@echo '  make pgo           programs and library optimised by a profile; then PRESET=pgo'
	@echo '  make install       programs and client library (PREFIX=$(PREFIX), DESTDIR); uninstall'
	@echo '  make docs          the reference of the client library (build/docs/html)'
	@echo '  make asan tsan     the tests under AddressSanitizer+UBSan, under ThreadSanitizer'
	@echo '  make asio          the tests on Boost.Asio instead of io_uring'
	@echo '  make clang         the tests built by clang-19'
	@echo '  make coverage      the tests, and then what of the product none of them has run'
	@echo '  make bench         benchmarks'
	@echo '  make instructions  what a put and a get cost, counted, against what was committed'
	@echo '  make compare       Grey beside etcd, Redis, gRPC and the limits (docs/performance.md)'
	@echo '  make fuzz          every fuzz target, FUZZ_SECONDS=$(FUZZ_SECONDS) each'
	@echo '  make model         the protocol models with larger bounds (model/README.md)'
	@echo '  make determinism   same seed, same simulated run, in builds of two compilers'
	@echo '  make format        rewrite the sources in the project style (format-check only looks)'
	@echo '  make lint          structure rules and clang-tidy (TIDY=changed|product|all)'
	@echo '  make deps          only install the Debian packages (tools/install-deps.sh --help)'
	@echo '  make clean         remove build/'
	@echo
	@echo "Some tests only: make test TESTS='Ring', LABEL=threads for those with several threads,"
	@echo "LABEL=processes for those that start nodes. Jobs: JOBS=$(JOBS). More: docs/testing.md."

deps:
	@tools/install-deps.sh build test

build: deps
	@$(call compile,$(PRESET))

pgo:
	@tools/install-deps.sh build
	@cmake --preset pgo -DGREY_PROFILE=generate
	@cmake --build build/pgo -j $(JOBS) --target greyd greyctl
	@tools/train.py build/pgo
	@cmake --preset pgo
	@cmake --build build/pgo -j $(JOBS) --target greyd greyctl grey completion
	@echo 'Built in build/pgo. Next: make install, test or compare, with PRESET=pgo.'

# Only the programs that a user has: tests, simulators and benchmarks are two thirds of a build.
demo:
	@tools/install-deps.sh build
	@cmake --preset release
	@cmake --build build/release -j $(JOBS) --target grey-demo greyd greyctl
	@build/release/apps/grey_demo/grey-demo

# Nothing is compiled here, so that it can run as root over what somebody else built.
install:
	@DESTDIR='$(DESTDIR)' cmake --install build/$(PRESET) --prefix '$(PREFIX)'
	@cp build/$(PRESET)/install_manifest.txt build/$(PRESET)/installed_files.txt

uninstall:
	@sed 's|^|$(DESTDIR)|' build/$(PRESET)/installed_files.txt | tr '\n' '\0' | xargs -0 rm -fv

docs:
	@tools/install-deps.sh docs
	@mkdir -p build/docs
	@GREY_DOCS=build/docs doxygen docs/Doxyfile
	@echo 'build/docs/html/index.html'

test: build
	@$(call ctest,$(PRESET))

asio: build
	@GREY_TRANSPORT=asio $(call ctest,$(PRESET))

asan: export LSAN_OPTIONS = suppressions=$(CURDIR)/tools/lsan.supp print_suppressions=0
tsan: export TSAN_OPTIONS = suppressions=$(CURDIR)/tools/tsan.supp second_deadlock_stack=1
asan tsan: deps
	@$(call compile,$@)
	@$(call ctest,$@)

clang:
	@tools/install-deps.sh build test fuzz
	@$(call compile,$@)
	@$(call ctest,$@)

# %c: counted in the file itself, since tests kill their nodes. %8m: in one of eight for each program,
# since processes that share one wait for each other's cache lines. The build runs programs, too.
coverage: export LLVM_PROFILE_FILE = $(CURDIR)/build/coverage/counts/%8m%c.profraw
coverage:
	@tools/install-deps.sh build test fuzz
	@$(call compile,$@)
	@rm -rf build/coverage/counts
	@$(call ctest,$@)
	@tools/coverage.py build/coverage

bench: PRESET = release
bench: build
	@tools/bench.sh build/release/bench

instructions: PRESET = release
instructions: build
	@bench/instructions/check.py build/release/bench/instructions/hot_paths

compare:
	@tools/install-deps.sh build compare
	@cmake --preset $(PRESET) -DGREY_COMPARE=ON
	@cmake --build build/$(PRESET) -j $(JOBS) --target grey-compare
	@build/$(PRESET)/bench/compare/grey-compare --output build/compare $(COMPARE)

fuzz:
	@tools/install-deps.sh build test fuzz
	@cmake --preset fuzz
	@cmake --build build/fuzz -j $(JOBS) --target fuzzers
	@tools/fuzz.sh build/fuzz/fuzz $(FUZZ_SECONDS) $(JOBS)

model:
	@tools/install-deps.sh test
	@model/check.py --large

determinism:
	@tools/install-deps.sh build test lint
	@set -e; for preset in release $(DETERMINISM_PRESETS); do \
	  cmake --preset $$preset; cmake --build build/$$preset -j $(JOBS) --target grey-sim; done
	@tools/determinism.sh $(DETERMINISM_SEEDS) $(JOBS) \
	  $(patsubst %,build/%/apps/grey_sim/grey-sim,release $(DETERMINISM_PRESETS))

format format-check:
	@tools/install-deps.sh lint
	@tools/format.sh $@

lint: deps
	@tools/install-deps.sh lint
	@python3 tools/lint_structure.py
	@python3 -B tools/tidy_test.py
	@tools/tidy.py $(TIDY) $(JOBS)

clean:
	rm -rf build
