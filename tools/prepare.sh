# What quickstart.sh and test.sh share: install what is missing, build a preset. To be sourced from the repository's root.
# shellcheck shell=bash disable=SC2034  # the sourcing script uses the lists

boost=  # the distribution's default, except on Debian 12, where that is too old
grep -qs bookworm /etc/os-release && boost=1.81
build_packages=(g++ cmake ninja-build ccache python3 "libboost$boost-dev" "libboost-json$boost-dev"
  "libboost-url$boost-dev" libkainjow-mustache-dev libarchive-dev zlib1g-dev libzstd-dev libsqlite3-dev
  libyaml-cpp-dev libre2-dev libspdlog-dev libfmt-dev libcli11-dev libssl-dev libmnl-dev libzydis-dev iptables)
# Boost.Process has a package of its own from Boost 1.86, which is newer than these releases.
grep -qsE 'bookworm|trixie|noble|oracular|plucky' /etc/os-release ||
  build_packages+=(libboost-process-dev libboost-filesystem-dev)
fedora_packages=(gcc-c++ cmake ninja-build python3 boost-devel zlib-devel libzstd-devel sqlite-devel yaml-cpp-devel
  mustache-devel libarchive-devel
  re2-devel spdlog-devel fmt-devel cli11-devel openssl-devel libmnl-devel iptables-nft help2man)
arch_packages=(gcc cmake ninja python boost zlib zstd sqlite yaml-cpp re2 spdlog fmt cli11 openssl libmnl
  libarchive iptables help2man)
install_packages=(help2man)  # writes the man pages
packaging_packages=(dpkg-dev file patchelf)
grpc_packages=(python3-h2 python3-protobuf protobuf-compiler)
test_packages=("${grpc_packages[@]}" python3-grpcio python3-jsonschema python3-yaml
  libgtest-dev libgmock-dev gdb patch mkdocs "${packaging_packages[@]}" "${install_packages[@]}")
lint_packages=(clang-format-19 clang-tidy-14 shellcheck flake8 mypy)
target_packages=(etcd-server redis-server redis-sentinel zookeeper nats-server openvswitch-common
                 patroni postgresql-15 python3-pysyncobj python3-bson skopeo umoci
                 munge slurmctld slurmd slurm-client openssh-server uidmap)  # real systems, which tests run if they can
conda_packages=(consul=1.7.3 mongodb=7.0)  # the same, from conda-forge, if micromamba is installed
conda_packages+=(actionlint)
command -v go >/dev/null || conda_packages+=(go-nocgo)  # for an example server; the Go of Debian 12 is too old
example_packages=(default-jdk-headless maven)
clang_packages=(clang-14 libclang-rt-14-dev llvm-14)
tidy_packages=(clang-14 libclang-14-dev llvm-14-dev)  # for tidy_scope.cc

has_apt() { command -v apt-get >/dev/null && command -v dpkg-query >/dev/null; }

# Prints how to install the build's dependencies on a system where these scripts cannot do it.
print_dependencies() {
  echo "ordeal installs its dependencies only on Debian and Ubuntu. Install them, then run this command again:"
  echo "  Fedora: sudo dnf install ${fedora_packages[*]}"
  echo "  Arch:   sudo pacman -S --needed ${arch_packages[*]}"
  echo "          and the header mustache.hpp: see docs/guides/install.md"
  echo "  Others: see docs/guides/install.md"
}

# install_missing PACKAGE...: does nothing, and needs no privilege, if all of them are installed. Without apt it does
# nothing either: `configure` then finds out whether the dependencies are there, however they were installed.
install_missing() {
  has_apt || return 0
  local missing=() package
  for package in "$@"; do
    dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || missing+=("$package")
  done
  [ ${#missing[@]} -eq 0 ] && return 0
  local as_root=()
  if [ "$(id -u)" -ne 0 ]; then
    if ! command -v sudo >/dev/null; then
      echo "error: these packages are missing, and there is no sudo to install them with." >&2
      echo "       As root: apt-get install ${missing[*]}" >&2
      return 1
    fi
    as_root=(sudo)
  fi
  echo "installing: ${missing[*]}"
  "${as_root[@]}" apt-get update -qq
  # A run level of 1 keeps packages from starting the services that they bring.
  "${as_root[@]}" env RUNLEVEL=1 DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
}

# Puts their directory at the end of PATH, so that they hide no program of Debian's.
install_from_conda() {
  command -v micromamba >/dev/null || return 1
  [ "$(cat build/conda/packages 2>/dev/null)" = "${conda_packages[*]}" ] ||
    micromamba create --yes --quiet --prefix build/conda --channel conda-forge "${conda_packages[@]}" >build/conda.log 2>&1 ||
    { rm -rf build/conda; return 1; }
  echo "${conda_packages[*]}" >build/conda/packages
  PATH=$PATH:$PWD/build/conda/bin
}

configure() {  # PRESET
  cmake --preset "$1" >"build/configure-$1.log" 2>&1 && return
  cat "build/configure-$1.log" >&2
  has_apt || print_dependencies >&2
  return 1
}

# build PRESET [TARGET...]
build() {
  local preset=$1
  shift
  configure "$preset" || return 1
  cmake --build --preset "$preset" ${1:+--target "$@"}
}
