#!/usr/bin/env bash
# Packs a finished build into the portable archive: archive.sh BUILD_DIRECTORY OUTPUT_DIRECTORY
#
# The archive is an installation plus lib/ordeal, which holds every shared library except glibc. The programs find them
# by RPATH, because the nodes would inherit an environment variable.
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
sort -u "$work/sources" >"$licenses/SOURCES"
cp -rL /usr/share/common-licenses "$licenses"  # the copyright files refer to them
install -m 644 "$(dirname "$0")/../LICENSE" "$root"

# On a remote host, the libraries are beside the program.
patchelf --force-rpath --set-rpath '$ORIGIN/../lib/ordeal:$ORIGIN' "$root"/bin/*

glibc=$(objdump -p "$root"/bin/* "$root"/lib/ordeal/* | grep -oP 'GLIBC_\K[0-9.]+' | sort -V | tail -n 1)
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
