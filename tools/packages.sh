# The distribution's packages that the scripts need. Sourced by prepare.sh.
# shellcheck shell=bash disable=SC2034  # the sourcing script uses the lists

# Compilers, libraries and tools, which are installed. None of them may bring a service.
boost=  # the distribution's default, except on Debian 12, where that is too old
grep -qs bookworm /etc/os-release && boost=1.81
build_packages=(g++ cmake ninja-build ccache python3 "libboost$boost-dev" "libboost-json$boost-dev"
  "libboost-url$boost-dev" libkainjow-mustache-dev libarchive-dev zlib1g-dev libzstd-dev libsqlite3-dev
  libyaml-cpp-dev libre2-dev libspdlog-dev libfmt-dev libcli11-dev libssl-dev libmnl-dev libzydis-dev iptables)
# Boost.Process has a package of its own from Boost 1.86, which is newer than these releases.
grep -qsE 'bookworm|trixie|noble|oracular|plucky' /etc/os-release ||
  build_packages+=(libboost-process-dev libboost-filesystem-dev)
install_packages=(help2man)  # writes the man pages
packaging_packages=(dpkg-dev file patchelf)
test_packages=(libgtest-dev libgmock-dev gdb strace git patch curl mkdocs protobuf-compiler
  python3-h2 python3-protobuf python3-grpcio python3-jsonschema python3-yaml)
# Debian 12 and 13 both have LLVM 19, so the linters give the same result on both.
lint_packages=(clang-format-19 clang-tidy-19 clang-19 libclang-19-dev llvm-19-dev shellcheck flake8 mypy eslint)
clang_packages=(clang-14 libclang-rt-14-dev llvm-14)
full_packages=("${install_packages[@]}" "${packaging_packages[@]}" default-jdk-headless maven iproute2 uidmap
  skopeo umoci python3-bson)
# Ubuntu has Chromium only as a snap, which needs a service.
if grep -qsx ID=debian /etc/os-release; then full_packages+=(chromium chromium-driver python3-selenium); fi

# Servers, which are only unpacked under build/, because Debian would start them at every boot.
test_servers=(etcd-server etcd-client)
full_servers=(redis-server redis-sentinel zookeeper nats-server openvswitch-common
  munge slurmctld slurmd slurm-client openssh-server)
full_server_programs=(redis-server redis-sentinel nats-server ovsdb-server munged slurmctld slurmd sbatch sshd)
# The shipped target describes PostgreSQL 15.
grep -qs bookworm /etc/os-release && full_servers+=(patroni postgresql-15 python3-pysyncobj)

# Programs that Debian lacks. The full tier takes them from conda-forge if micromamba is installed.
conda_packages=(consul=1.7.3 mongodb=7.0 actionlint)
command -v go >/dev/null || conda_packages+=(go-nocgo)  # the Go of Debian 12 is too old for the example servers

fedora_packages=(gcc-c++ cmake ninja-build python3 boost-devel zlib-devel libzstd-devel sqlite-devel yaml-cpp-devel
  mustache-devel libarchive-devel
  re2-devel spdlog-devel fmt-devel cli11-devel openssl-devel libmnl-devel zydis-devel iptables-nft help2man)
arch_packages=(gcc cmake ninja python boost zlib zstd sqlite yaml-cpp re2 spdlog fmt cli11 openssl libmnl
  libarchive zydis iptables help2man)
