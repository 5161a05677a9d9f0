#!/usr/bin/env bash
# Builds the portable archive and the Debian package, each with a checksum. Needs Debian or Ubuntu.
# On Debian 12, install micromamba first for an archive that runs on glibc 2.34 instead of 2.36.
#
#   ./package.sh [DIRECTORY]   default: build/dist
set -euo pipefail
case "${1:-}" in -*) sed -n 's/^#   //p' "$0"; [ "$1" = --help ] && exit; exit 2 ;; esac
output=$(realpath -m -- "${1:-$(dirname "$0")/build/dist}")
cd "$(dirname "$0")"
source tools/prepare.sh
has_apt || { echo "error: packaging takes the libraries' licenses from dpkg; use Debian or Ubuntu" >&2; exit 1; }
build_product "${install_packages[@]}" "${packaging_packages[@]}"
rm -rf build/debian
cpack --config build/release/CPackConfig.cmake -B build/debian -D CPACK_PACKAGE_CHECKSUM=SHA256
install -v -D -m 644 -t "$output" build/debian/*.deb*
tools/archive.sh build/release "$output"
