#!/usr/bin/env bash
# Packs a finished build into the portable archive: archive.sh BUILD_DIRECTORY OUTPUT_DIRECTORY
#
# The archive is an installation plus lib/ordeal, which holds every shared library except glibc. The programs find them
# by RPATH, because the nodes would inherit an environment variable.
#
# Built on Debian 12, it runs on glibc 2.34 if micromamba can get the C++ runtime, and otherwise on glibc 2.36.
set -euo pipefail
umask 022
build=$1 output=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
name=ordeal-$("$build/bin/ordeal" --version | cut -d ' ' -f 2)-linux-$(uname -m)
root=$work/$name
licenses=$root/share/doc/ordeal/licenses
cmake --install "$build" --prefix "$root" --strip >/dev/null

package_of() { dpkg-query --search "*$(realpath "$1" | sed 's|^/usr||')" | sed -n '1s/:.*//p'; }

add_license_of() {  # FILE
  local package
  package=$(package_of "$1")
  install -D -m 644 "/usr/share/doc/$package/copyright" "$licenses/$package"
  dpkg-query --show --showformat '${Package}: apt-get source ${source:Package}=${source:Version}\n' "$package" >>"$work/sources"
}

needed_glibc() { objdump -p "$@" | grep -oP 'GLIBC_\K[0-9.]+' | sort -V | tail -n 1; }

# Debian 12's libstdc++ and libgcc_s call functions of glibc 2.35 and 2.36, in their static versions too. conda-forge
# builds the same GCC for an older glibc. Debian's licenses stay, because the programs contain code of its GCC.
use_portable_runtime() {
  local gcc library package
  gcc=$(g++ -dumpversion)
  if ! micromamba create --yes --quiet --prefix "$work/conda" --override-channels --channel conda-forge \
    "libstdcxx=$gcc" "libgcc=$gcc"; then
    echo "warning: micromamba is missing or failed, so the archive has this system's C++ runtime, and needs its glibc" >&2
    return
  fi
  for library in "${runtime[@]}"; do strip -o "$root/lib/ordeal/$library" "$work/conda/lib/$library"; done
  install -m 644 "$work/conda/share/licenses/libstdc++/RUNTIME.LIBRARY.EXCEPTION" "$licenses/gcc-runtime-exception"
  for package in "$work"/conda/conda-meta/lib{stdcxx,gcc}-[0-9]*.json; do
    echo "$(basename "$package" .json): the copy in lib/ordeal, under GPL-3 with gcc-runtime-exception; info/recipe in" \
      "this package of conda-forge has the address of the source, and the patches" >>"$work/sources"
  done
}

# The simulator loads Zydis on demand, so ldd does not list it.
zydis=$(grep -aom 1 'libZydis\.so[.0-9]*' "$root/bin/ordeal" | sort -u | xargs -rI{} g++ -print-file-name={} || true)
for library in $zydis $(ldd "$root"/bin/* ${zydis:+"$zydis"} | awk '$2 == "=>" {print $3}' | sort -u); do
  [ "$(package_of "$library")" != libc6 ] || continue
  install -D -m 644 -t "$root/lib/ordeal" "$library"
  add_license_of "$library"
done
# These libraries are compiled into the programs.
for header in /usr/include/{boost/version.hpp,CLI/CLI.hpp,archive.h} $(find /usr/include -maxdepth 2 -name mustache.hpp); do
  add_license_of "$header"
done
runtime=(libstdc++.so.6 libgcc_s.so.1)
mapfile -t others < <(printf '%s\n' "$root"/bin/* "$root"/lib/ordeal/* | grep -vF "${runtime[@]/#/-e/}")
[ "$(needed_glibc "${others[@]}")" = "$(needed_glibc "$root"/bin/* "$root"/lib/ordeal/*)" ] || use_portable_runtime
sort -u "$work/sources" >"$licenses/SOURCES"
cp -rL /usr/share/common-licenses "$licenses"  # the copyright files refer to them
install -m 644 "$(dirname "$0")/../LICENSE" "$root"

# On a remote host, the libraries are beside the program.
patchelf --force-rpath --set-rpath '$ORIGIN/../lib/ordeal:$ORIGIN' "$root"/bin/*

glibc=$(needed_glibc "$root"/bin/* "$root"/lib/ordeal/*)
cat >"$root/README" <<EOF
$("$root/bin/ordeal" --version), built on $(source /etc/os-release && echo "$PRETTY_NAME"). It needs glibc $glibc or later.

First test:  bin/ordeal run quickstart
Manual:      share/doc/ordeal/README.md
Licenses:    LICENSE, and share/doc/ordeal/licenses for the included libraries
EOF

mkdir -p "$output"
cd "$output"
tar --create --gzip --file "$name.tar.gz" --directory "$work" --sort=name --owner=0 --group=0 --numeric-owner "$name"
sha256sum "$name.tar.gz" >"$name.tar.gz.sha256"
echo "wrote $PWD/$name.tar.gz, which needs glibc $glibc or later"
