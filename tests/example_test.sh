#!/usr/bin/env bash
# Follows the guide "Test a Raft library" for one example: example_test.sh ORDEAL NAME STEP...
# The steps are `lint` and `run`. Exits with 77 if the example's toolchain or the sandbox is unavailable.
set -euo pipefail
ordeal=$(realpath "$1") name=$2
shift 2
work=$(dirname "$ordeal")/../examples
mkdir -p "$work"
cd "$work"
export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-$PWD/cargo}  # keeps the compiled dependencies
rm -rf "$name"
"$ordeal" init --library "$name"
cd "$name"

has_toolchain() {
  if [ -e go.mod ]; then
    [ -n "$(go env GOTOOLCHAIN)" ]  # such a Go downloads the version that go.mod requires
  elif [ -e Cargo.toml ]; then
    cargo clippy --version && cargo fmt --version && cargo metadata --no-deps --offline
  elif [ -e src/main.cpp ]; then
    [ -e "${NURAFT_PREFIX:-/usr/local}/include/libnuraft/nuraft.hxx" ]
  else
    javac -version && mvn --version
  fi
}
has_toolchain >/dev/null 2>&1 || { echo "skipped: the toolchain is missing; see docs/guides/test-a-raft-library.md"; exit 77; }

for step in "$@"; do
  case $step in
    lint) ./lint.sh ;;
    run)
      ./build.sh
      [ -n "${ORDEAL_REQUIRE_SANDBOX:-}" ] || unshare --map-root-user --net true ||
        { echo "skipped: the sandbox is unavailable"; exit 77; }
      "$ordeal" targets check ./target.yaml
      "$ordeal" scenario snapshot-carries-members --target ./target.yaml
      ;;
  esac
done
