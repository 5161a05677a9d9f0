#!/usr/bin/env bash
# Installs what is missing, builds, and passes every test.
#
#   ./test.sh                 the release build: linters, house rules, all tests (what CI runs)
#   ./test.sh asan            all tests under AddressSanitizer and UBSan
#   ./test.sh tsan            those that may start threads, under ThreadSanitizer
#   ./test.sh clang           all of it built by clang 14
#   ./test.sh debug           each source compiled by itself, which finds a missing #include and a shadowed name
#   ./test.sh tidy [FILE...]  clang-tidy over every source and header, or over these
#   ./test.sh examples [NAME...]  lints, builds and runs the example servers of Raft libraries
#   ./test.sh PRESET -R NAME  further arguments go to ctest
#
# It ends with a list of the steps and tests that it skipped, and why. With ORDEAL_REQUIRE_SANDBOX=1, a test that would
# skip because the sandbox or a kind of fault does not work on this machine fails instead.
set -euo pipefail
cd "$(dirname "$0")"
mkdir -p build
source tools/prepare.sh
preset=${1:-release}
[ $# -gt 0 ] && shift
case $preset in
  release | debug | asan | tsan | tidy | examples) install_missing "${build_packages[@]}" "${test_packages[@]}" "${lint_packages[@]}" ;;
  clang) install_missing "${build_packages[@]}" "${test_packages[@]}" "${lint_packages[@]}" "${clang_packages[@]}" ;;
  *) echo "usage: ./test.sh [release|debug|asan|tsan|clang|tidy|examples] [ctest arguments]" >&2; exit 2 ;;
esac

skipped_steps=()
test_results=$PWD/build/ctest-$preset
rm -rf "$test_results"
mkdir "$test_results"
trap 'jobs -pr | xargs -r kill; tools/summarize_tests.py "$test_results" "${skipped_steps[@]}"' EXIT

install_missing "${target_packages[@]}" || skipped_steps+=("installing the real systems that tests run: apt-get failed")
install_from_conda || skipped_steps+=("installing ${conda_packages[*]}: micromamba is missing, or failed (build/conda.log)")

# sources PATTERN...: lists files of the repository, with those that are not committed yet
sources() { git ls-files -co --exclude-standard "$@"; }

tidy() {  # <files
  install_missing "${tidy_packages[@]}" </dev/null && build release tidy-scope </dev/null &&
    xargs -d '\n' tools/tidy.py build/release
}

lint_rheakv() {
  install_missing "${example_packages[@]}" &&
    mvn --batch-mode --no-transfer-progress --file configs/targets/rheakv -Doutput="$PWD/build/rheakv" checkstyle:check
}

# The release preset lints everything that differs from this commit. Advance it only to a commit at which
# `./test.sh tidy` and the examples' linters pass.
tidy_baseline=f0700c83

# Fails if the history lacks the baseline, as in a shallow clone, or if the checks have changed.
changed_since_baseline() {
  git diff --quiet "$tidy_baseline" -- .clang-tidy 2>/dev/null &&
    git diff --name-only --no-renames --diff-filter=d "$tidy_baseline" -- '*.cc' '*.h' &&
    git ls-files -o --exclude-standard '*.cc' '*.h'
}

# True if that was within fifteen commits, or if it is not known.
raftd_changed_lately() {
  ! git rev-parse --quiet --verify HEAD~15 >/dev/null ||
    ! git diff --quiet HEAD~15 -- target-raftd ':!*_test.cc' ':!*/testing/*' ':!*.md' ':!*.json' ':!*CMakeLists.txt'
}

sources '*.cc' '*.h' | xargs clang-format-19 --dry-run -Werror
git grep --untracked -lE '^#!.*sh$' | xargs shellcheck -x --severity=warning
sources '*.py' | xargs flake8 --max-line-length=120
sources '*.py' | xargs mypy --strict --scripts-are-modules --cache-dir=build/mypy

if command -v actionlint >/dev/null; then actionlint; else skipped_steps+=("actionlint: it is not installed"); fi

if [ "$preset" = tidy ]; then
  if [ $# -eq 0 ]; then sources '*.cc' '*.h'; else printf '%s\n' "$@"; fi | tidy
  exit
fi

if [ "$preset" = examples ]; then
  install_missing "${example_packages[@]}"
  build release ordeal
  [ $# -gt 0 ] || set -- configs/libraries/*
  for example in "$@"; do
    tests/example_test.sh build/release/bin/ordeal "${example##*/}" lint run
  done
  lint_rheakv
  exit
fi

failed=()
try_example() {  # NAME STEP
  local status=0
  tests/example_test.sh build/release/bin/ordeal "$@" || status=$?
  case $status in
    0) ;;
    77) skipped_steps+=("the step $2 of the example $1: its toolchain or the sandbox is unavailable") ;;
    *) failed+=("the step $2 of the example $1") ;;
  esac
}

build "$preset"
if [ "$preset" = release ]; then
  # A patch that went stale fails here, by name. It takes three minutes, which CI lacks after a build from nothing.
  if ! raftd_changed_lately; then
    skipped_steps+=("compiling the mutants: raftd did not change in the last 15 commits")
  elif [ "$SECONDS" -gt 600 ]; then
    skipped_steps+=("compiling the mutants: the build took more than 10 minutes; run ./test.sh again")
  else
    build release mutant-sources
  fi
  if changed_since_baseline >build/tidy-files; then
    skipped_steps+=("clang-tidy of the files that are unchanged since commit $tidy_baseline: run ./test.sh tidy")
  else
    sources '*.cc' '*.h' >build/tidy-files
  fi
  tidy <build/tidy-files | tee build/tidy.log || failed+=("clang-tidy (build/tidy.log)")
fi
if [ "$preset" = tsan ]; then
  skipped_steps+=("the tests with the label one-thread: ThreadSanitizer can find nothing in them")
  set -- --label-exclude one-thread "$@"
fi

ctest=(ctest --test-dir "build/$preset" --no-tests=error --output-on-failure --test-output-size-passed 16384)
background=
if [ "$preset" = release ] && [ $# -eq 0 ]; then
  # The tests that only compute get the CPU time that the other tests leave while they wait.
  "${ctest[@]}" --show-only >/dev/null  # writes the lists of test cases, which both runs would otherwise do concurrently
  nice "${ctest[@]}" -j "$(nproc)" --label-regex one-thread --output-junit "$test_results/one-thread.xml" \
    >"$test_results/one-thread.log" 2>&1 &
  background=$!
  set -- --label-exclude one-thread
fi
# One more test at a time than there are cores, since tests of clusters mostly wait.
"${ctest[@]}" -j "$(($(nproc) + 1))" --output-junit "$test_results/tests.xml" "$@" | tee "$test_results/tests.log" ||
  failed+=("tests ($test_results/tests.log)")
if [ -n "$background" ]; then
  wait "$background" || failed+=("tests ($test_results/one-thread.log)")
  cat "$test_results/one-thread.log"
  for example in configs/libraries/*; do
    git diff --quiet "$tidy_baseline" -- "$example" 2>/dev/null || try_example "${example##*/}" lint
  done
  git diff --quiet "$tidy_baseline" -- configs/targets/rheakv 2>/dev/null || lint_rheakv || failed+=("checkstyle of RheaKV")
  try_example etcd-raft run
  skipped_steps+=("running the other examples, and linting unchanged ones: run ./test.sh examples")
fi
if [ ${#failed[@]} -gt 0 ]; then
  printf 'FAILED: %s\n' "${failed[@]}" >&2
  exit 1
fi
