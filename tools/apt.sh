# Gets packages on Debian and Ubuntu, and never removes one. Sourced by prepare.sh.
# Without apt, these functions do nothing: CMake and the tests then find out what the machine has.
# shellcheck shell=bash

has_apt() { command -v apt-get >/dev/null && command -v dpkg-query >/dev/null; }

as_root() {
  if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo "$@"; fi
}

can_be_root() { [ "$(id -u)" -eq 0 ] || command -v sudo >/dev/null; }

# missing_packages DIRECTORY PACKAGE...: prints the packages that are neither installed nor unpacked in DIRECTORY.
missing_packages() {
  local package
  has_apt || return 0
  for package in "${@:2}"; do
    [[ $(dpkg-query -W -f='${Status}' "$package" 2>/dev/null) == *'ok installed'* ]] ||
      grep -qsxF "$package" "$1/packages" || echo "$package"
  done
}

update_package_lists() {
  [ -z "${package_lists_updated:-}" ] && can_be_root || return 0
  package_lists_updated=yes
  as_root apt-get update -qq || echo "warning: apt-get update failed; continuing with the available package lists" >&2
}

# planned ACTION PACKAGE...: prints the packages that an installation would add (ACTION Inst) or remove (Remv).
planned() {
  local plan
  if ! plan=$(apt-get install --simulate --no-install-recommends "${@:2}" 2>&1); then
    echo "$plan" >&2
    echo "error: apt cannot provide these packages: ${*:2}" >&2
    echo "       The scripts need the package sources of Debian 12, Ubuntu 24.04 or later; see docs/guides/install.md" >&2
    return 1
  fi
  sed -n "s/^$1 \([^ ]*\).*/\1/p" <<<"$plan"
}

# unpack_missing DIRECTORY PACKAGE...: extracts the packages and their missing dependencies, and runs none of their
# scripts.
unpack_missing() {
  local directory=$1 missing needed archive
  mapfile -t missing < <(missing_packages "$@")
  [ ${#missing[@]} -gt 0 ] || return 0
  echo "unpacking in $directory: ${missing[*]}"
  update_package_lists
  needed=$(planned Inst "${missing[@]}") || return
  rm -rf "$directory/downloads"
  mkdir -p "$directory/downloads"
  # The user _apt, to which root would switch, cannot write to this directory.
  (cd "$directory/downloads" && xargs apt-get download -qq -o APT::Sandbox::User=root <<<"$needed") || return
  for archive in "$directory"/downloads/*.deb; do
    dpkg-deb --extract "$archive" "$directory" || return
  done
  rm -r "$directory/downloads"
  echo "$needed" >>"$directory/packages"
}

# install_missing PACKAGE...: needs no privilege if nothing is missing. A package that conflicts with an installed
# package is unpacked in build/dependencies, where CMake looks first.
install_missing() {
  local missing package removals installable=() conflicting=()
  mapfile -t missing < <(missing_packages build/dependencies "$@")
  [ ${#missing[@]} -gt 0 ] || return 0
  update_package_lists
  removals=$(planned Remv "${missing[@]}") || return
  for package in "${missing[@]}"; do
    if [ -n "$removals" ] && [ -n "$(planned Remv "$package")" ]; then
      conflicting+=("$package")
    else
      installable+=("$package")
    fi
  done
  if [ ${#installable[@]} -gt 0 ]; then
    if ! can_be_root; then
      echo "error: packages are missing, and there is no sudo to install them with." >&2
      echo "       As root: apt-get install --no-remove --no-install-recommends ${installable[*]}" >&2
      return 1
    fi
    echo "installing: ${installable[*]}"
    as_root env DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 \
      apt-get install --yes --no-remove --no-install-recommends "${installable[@]}" >build/apt.log ||
      { tail build/apt.log >&2; return 1; }
  fi
  [ ${#conflicting[@]} -gt 0 ] || return 0
  echo "not installing, because apt would remove other packages: ${conflicting[*]}"
  unpack_missing build/dependencies "${conflicting[@]}"
}
