#!/usr/bin/env bash
# Tests that an installation works from any folder, with its own files alone, however it was made:
#
#   installed_test.sh cmake BUILD_FOLDER     by cmake --install
#   installed_test.sh package BUILD_FOLDER   from the Debian package, unpacked
#   installed_test.sh archive BUILD_FOLDER   from the portable archive
#   installed_test.sh clone                  by ./install.sh of a clone, which is gone afterwards; builds from nothing
set -euo pipefail
source=$(realpath "$(dirname "$0")/..")
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
case $1 in
  cmake) cmake --install "$2" --prefix "$folder/prefix" >"$folder/install.log" ;;
  package)
    cpack --config "$2/CPackConfig.cmake" -B "$folder/package" >"$folder/install.log"
    dpkg-deb --extract "$folder"/package/*.deb "$folder/root"
    mv "$folder/root/usr" "$folder/prefix" ;;
  archive)
    "$source/tools/archive.sh" "$2" "$folder"
    (cd "$folder" && sha256sum --check ./*.sha256 && mkdir prefix && tar -xf ./*.tar.gz -C prefix --strip-components=1) ;;
  clone)
    git clone --quiet "file://$source" "$folder/clone"
    "$folder/clone/install.sh" "$folder/prefix" >"$folder/install.log"
    rm -rf "$folder/clone" ;;
esac
mv "$folder/prefix" "$folder/moved there"
ordeal="$folder/moved there/bin/ordeal"
mkdir "$folder/work"
cd "$folder/work"

fail() {
  echo "$*" >&2
  exit 1
}

for list in plans targets scenarios mutants; do
  "$ordeal" list "$list" >"$list.txt"
  [ -s "$list.txt" ] || fail "ordeal list $list: says nothing"
done
grep -v -F "($folder/moved there/share/ordeal/configs/targets/" targets.txt && fail "that target is not of the installation"
"$ordeal" schema target | cmp - "$folder/moved there/share/ordeal/schemas/target.schema.json" || fail "no schema"

for type in invoke ok; do echo "{\"process\":0,\"type\":\"$type\",\"f\":\"write\",\"value\":1}"; done >history.jsonl
"$ordeal" check history.jsonl >check.txt || fail "a correct history is not valid: $(cat check.txt)"

if ! "$ordeal" doctor >doctor.txt; then
  # The same rule as in nemesis/inject/testing/machine_needs.h.
  if grep -q ^CRASHED doctor.txt || ! grep -q ^MISSING doctor.txt; then fail "ordeal doctor itself failed: $(cat doctor.txt)"; fi
  [ "${ORDEAL_REQUIRE_SANDBOX:-}" != 1 ] || fail "ORDEAL_REQUIRE_SANDBOX forbids skipping: $(cat doctor.txt)"
  echo "skipped: ordeal doctor: $(grep -m 1 ^MISSING doctor.txt)"
  exit 77
fi
"$ordeal" plan check quickstart >plan.yaml
"$ordeal" run quickstart --seed 1 --time-limit 5 --store here >run.txt || fail "$(cat run.txt)"
[ -s here/latest/report.html ] || fail "the run left no report in --store"
"$ordeal" scenario split-brain --store here >scenario.txt || fail "$(cat scenario.txt)"

if [ "$1" = archive ]; then
  ldd "$folder/moved there"/bin/* | grep '=>' | grep -vE 'moved there|lib[cm]\.so' && fail "the archive lacks that library"
  if grep -q bookworm /etc/os-release && command -v micromamba >/dev/null; then
    objdump -p "$folder/moved there"/{bin,lib/ordeal}/* | grep -E 'GLIBC_(2\.(3[5-9]|[4-9][0-9])|ABI)' && fail "the archive needs more than glibc 2.34"
    grep -q '^libstdcxx-.*conda-forge' "$folder/moved there/share/doc/ordeal/licenses/SOURCES" || fail "SOURCES lacks the C++ runtime"
  fi
  "$ordeal" scenario split-brain --deterministic --store here >simulated.txt || fail "$(cat simulated.txt)"
  mv "$folder/moved there" "$folder/prefix"
  "$source/harness/run/agent/hosts_test.py" "$folder/prefix/bin/ordeal" -k copied_libraries
  exit
fi
[ "$1" != package ] || exit 0  # dpkg removes that
cd "$folder/moved there"
if [ "$1" = cmake ]; then  # the list that install.sh would have left
  find . ! -type d -printf '%P\n' >"$folder/files"
  mv "$folder/files" share/ordeal/installed-files
fi
touch bin/other
"$source/install.sh" --remove . >"$folder/remove.log"
[ "$(find . ! -type d)" = ./bin/other ] || fail "not removed: $(find . ! -type d)"
[ ! -e share/ordeal ] || fail "share/ordeal is still there"
