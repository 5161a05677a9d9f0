#!/usr/bin/env bash
# Installs missing compilers, libraries and tools, builds, and runs the tests. Servers are only unpacked under build/.
#
#   ./test.sh                     linters, unit and property tests, clusters of raftd and etcd, and the CI mutants
#   ./test.sh full                also other real systems, Slurm, SSH, examples, packaging, all mutants and benchmarks
#   ./test.sh [full] PRESET       in another build: debug, asan, tsan or clang
#   ./test.sh [full] -R NAME      further arguments go to ctest
#   ./test.sh tidy [FILE...]      clang-tidy over every source and header, or over these
#   ./test.sh examples [NAME...]  lints, builds and runs the example servers of Raft libraries
#
# With ORDEAL_REQUIRE_SANDBOX=1, a test fails instead of skipping if the sandbox or a kind of fault is unavailable.
# ORDEAL_REQUIRE_LINTERS=1 does the same for a missing linter.
set -euo pipefail
cd "$(dirname "$0")"

usage() { sed -n 's/^#   //p' test.sh; }

full=OFF preset=release targets=()
if [ "${1:-}" = full ]; then full=ON; shift; fi
case ${1:-} in
  release | debug | asan | tsan | clang) preset=$1; shift ;;
  examples)
    shift
    full=ON targets=(ordeal)
    set -- -R "^Examples\..*/($(IFS='|'; echo "${*:-.*}"))\$" ;;
  tidy) targets=(tidy-scope) ;;
  -h | --help) usage; exit ;;
  '' | -*) ;;
  *) usage >&2; exit 2 ;;
esac
source tools/prepare.sh

# Their directory comes last in PATH, so that they hide no program of the distribution.
install_from_conda() {
  command -v micromamba >/dev/null || return 0
  [ "$(cat build/conda/packages 2>/dev/null)" = "${conda_packages[*]}" ] ||
    micromamba create --yes --quiet --prefix "$PWD/build/conda" --channel conda-forge "${conda_packages[@]}" ||
    { rm -rf build/conda; return 1; }
  echo "${conda_packages[*]}" >build/conda/packages
  PATH=$PATH:$PWD/build/conda/bin
}

check_sandbox || [ "${ORDEAL_REQUIRE_SANDBOX:-}" != 1 ]
check_disk_space 3
packages=("${build_packages[@]}" "${test_packages[@]}")
[ "$preset" != release ] || packages+=("${lint_packages[@]}")
[ "$preset" != clang ] || packages+=("${clang_packages[@]}")
[ $full = OFF ] || packages+=("${full_packages[@]}")
install_missing "${packages[@]}"
unpack_missing build/etcd "${test_servers[@]}"
PATH=$PWD/build/etcd/usr/bin:$PATH
with_servers=()
if [ $full = ON ]; then
  unpack_missing build/servers "${full_servers[@]}"
  PATH=$PATH:/usr/sbin
  install_from_conda
  with_servers=(tools/with_servers.sh build/servers)
  # A test skips if its server is missing, which here would hide a failure of the unpacking.
  "${with_servers[@]}" bash -c 'hash "$@"' "a server was not unpacked" "${full_server_programs[@]}"
fi

configure "$preset" -D ORDEAL_FULL_TESTS=$full
compile "$preset" "${targets[@]}"
if [ "${1:-}" = tidy ]; then
  exec tools/lint.sh clang-tidy-all build/release "${@:2}"
fi

results=$PWD/build/ctest-$preset
rm -rf "$results"
mkdir "$results"
ctest=(ctest --test-dir "build/$preset" --no-tests=error --output-on-failure --test-output-size-passed 16384)
if [ $full = OFF ] || [[ $preset == ?san ]]; then export ORDEAL_QUICK_SAMPLES=1; fi

status=0 background=
if [ "$preset" = tsan ]; then
  set -- --label-exclude one-thread "$@"  # ThreadSanitizer can find nothing in them
elif [ $# -eq 0 ]; then
  # The tests that only compute give way to those in real time. A still lower priority starves on a busy machine.
  "${ctest[@]}" --show-only >/dev/null  # writes the lists of test cases, which both runs would otherwise do concurrently
  trap 'jobs -pr | xargs -r kill' EXIT
  nice -n 5 "${ctest[@]}" -j "$(nproc)" --label-regex one-thread --output-junit "$results/one-thread.xml" \
    >"$results/one-thread.log" 2>&1 &
  background=$!
  set -- --label-exclude one-thread
fi
# More tests run at a time than there are CPUs, because the tests in real time mostly wait.
"${with_servers[@]}" "${ctest[@]}" -j "$(($(nproc) + 2))" --output-junit "$results/tests.xml" "$@" |
  tee "$results/tests.log" || status=1
if [ -n "$background" ]; then
  wait "$background" || status=1
  cat "$results/one-thread.log"
fi
tools/summarize_tests.py "$results"
exit $status
