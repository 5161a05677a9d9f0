#!/usr/bin/env bash
# Tests ./quickstart.sh on a system without apt: it names the packages if CMake fails, and continues otherwise.
set -euo pipefail
source=$(realpath "$(dirname "$0")/..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p path tools build/release/bin
cp "$source/quickstart.sh" .
cp "$source/tools/prepare.sh" tools
for program in bash cat dirname grep id mkdir; do ln -s "$(type -P "$program")" path; done
ln -s "$(type -P echo)" build/release/bin/ordeal

expect() {  # EXIT_CODE TEXT
  local code=0
  PATH=$work/path ./quickstart.sh >output 2>&1 || code=$?
  [ "$code" = "$1" ] && grep -qF "$2" output && return
  echo "expected exit code $1 and \"$2\", got exit code $code and: $(cat output)" >&2
  exit 1
}

expect 1 "sudo dnf install gcc-c++"  # CMake itself is missing
ln -s "$(type -P false)" path/cmake
expect 1 "sudo pacman -S --needed gcc"  # a library is missing
ln -sf "$(type -P true)" path/cmake
expect 0 "run configs/quickstart.yaml"
