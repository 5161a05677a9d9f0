#!/usr/bin/env bash
# From a clone to a verdict: installs what is missing, builds, tests the bundled raftd for half a minute, and prints
# the verdict and the path of the report. Exit code: 0 valid, 1 invalid or unavailable, 2 inconclusive.
# Further arguments go to `ordeal run`, for instance: ./quickstart.sh --seed 7 --set duration=20s
set -euo pipefail
cd "$(dirname "$0")"
source tools/prepare.sh
check_sandbox || true
build_product
exec build/release/bin/ordeal run configs/quickstart.yaml "$@"
