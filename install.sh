#!/usr/bin/env bash
# From a clone to an installed `ordeal`: installs the packages that are missing, builds, and installs below PREFIX.
#
#   ./install.sh [PREFIX]            default: /usr/local for root, otherwise ~/.local
#   ./install.sh --remove [PREFIX]   removes the installed files; works from any clone
set -euo pipefail
job=install
if [ "${1:-}" = --remove ]; then job=remove; shift; fi
case "${1:-}" in -*) sed -n 's/^#   //p' "$0"; [ "$1" = --help ] && exit; exit 2 ;; esac
if [ "$(id -u)" -eq 0 ]; then prefix=/usr/local; else prefix=~/.local; fi
prefix=$(realpath -m -- "${1:-$prefix}")
files=$prefix/share/ordeal/installed-files  # what was installed, seen from PREFIX, so that all of it can be moved

remove() {
  (cd "$prefix" && xargs -d '\n' rm -f -- <share/ordeal/installed-files && rm share/ordeal/installed-files
   find share/ordeal share/doc/ordeal -depth -type d -empty -delete)
}

if [ "$job" = remove ]; then
  [ -f "$files" ] || { echo "error: $files is missing, so nothing was installed there by this script" >&2; exit 1; }
  remove
  echo "removed from $prefix"
  exit
fi
cd "$(dirname "$0")"
source tools/prepare.sh
check_sandbox || true
build_product "${install_packages[@]}"
if [ -f "$files" ]; then remove; fi  # an earlier version may have had other files
cmake --install build/release --prefix "$prefix" >build/install.log || { cat build/install.log >&2; exit 1; }
while read -r file; do echo "${file#"$prefix"/}"; done <<<"$(<build/release/install_manifest.txt)" >"$files"
echo "installed in $prefix"
case :$PATH: in
  *:"$prefix/bin":*) echo "try: ordeal run quickstart" ;;
  *) echo "$prefix/bin is not on your PATH; try: $prefix/bin/ordeal run quickstart" ;;
esac
