# Checks the machine and builds a preset. The scripts in the repository's root source this file from there.
# shellcheck shell=bash

if [ "$(uname -s)" != Linux ]; then
  echo "error: ordeal needs Linux, but this system is $(uname -s). Run it in a Linux virtual machine." >&2
  exit 1
fi
mkdir -p build
source tools/packages.sh
source tools/apt.sh
PATH=$PATH:$PWD/build/dependencies/usr/bin

kernel_setting() { cat "/proc/sys/${1//.//}" 2>/dev/null; }

# Tries the namespaces of ordeal's sandbox before the build. `ordeal doctor` does the complete check afterwards.
check_sandbox() {
  local namespaces=(--mount --net --uts --ipc --pid --fork --mount-proc true) error remedy
  command -v unshare >/dev/null || return 0
  if unshare "${namespaces[@]}" 2>/dev/null || error=$(unshare --map-root-user "${namespaces[@]}" 2>&1); then
    return 0
  elif [ "$(kernel_setting user.max_user_namespaces)" = 0 ]; then
    remedy="Run: sudo sysctl -w user.max_user_namespaces=15000"
  elif [ "$(kernel_setting kernel.unprivileged_userns_clone)" = 0 ]; then
    remedy="Run: sudo sysctl -w kernel.unprivileged_userns_clone=1"
  elif [ "$(id -u)" -ne 0 ] && [ "$(kernel_setting kernel.apparmor_restrict_unprivileged_userns)" = 1 ]; then
    remedy="Run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"
  else
    remedy="If this is a container, start it with --privileged; otherwise run with sudo."
  fi
  echo "warning: this machine allows no namespaces ($error)." >&2
  echo "  The nodes will share its network, and deterministic mode is unavailable. To get namespaces:" >&2
  echo "  $remedy" >&2
  return 1
}

check_disk_space() {  # GIB
  local free used
  free=$(df --output=avail --block-size=1M build/ | tail -n 1)
  read -r used _ < <(du --summarize --block-size=1M build/)
  ((free + used < $1 * 1024)) || return 0
  echo "error: the build needs $1 GiB in $PWD/build, but only $((free)) MiB are free. Free some space, or move the clone." >&2
  return 1
}

# Prints the available memory in MiB, within the limits of this process's cgroup and its ancestors.
available_memory() {
  local available group limit limit_files=(/sys/fs/cgroup/{memory.max,memory/memory.limit_in_bytes})
  available=$(($(cat /proc/meminfo | sed -n 's/^MemAvailable: *\([0-9]*\).*/\1/p') / 1024))
  group=$(sed -n 's/^0:://p' /proc/self/cgroup)
  while [ -n "$group" ]; do
    limit_files+=("/sys/fs/cgroup$group/memory.max")
    group=${group%/*}
  done
  for limit in $(cat "${limit_files[@]}" 2>/dev/null); do
    [ "$limit" = max ] || available=$((limit >> 20 < available ? limit >> 20 : available))
  done
  echo "$available"
}

# Prints how many compilers fit into the memory and onto the CPUs.
compiler_jobs() {
  local mib_per_job=2700 memory jobs
  memory=$(available_memory)
  jobs=$((memory / mib_per_job))
  if ((jobs == 0)); then
    echo "warning: a compiler needs up to $mib_per_job MiB, but $memory MiB are available; add swap if it is killed" >&2
    jobs=1
  fi
  echo $((jobs < $(nproc) ? jobs : $(nproc)))
}

print_dependencies() {
  echo "ordeal installs its dependencies only on Debian and Ubuntu. Install them, then run this command again:"
  echo "  Fedora: sudo dnf install ${fedora_packages[*]}"
  echo "  Arch:   sudo pacman -S --needed ${arch_packages[*]}"
  echo "          and the header mustache.hpp: see docs/guides/install.md"
  echo "  Others: see docs/guides/install.md"
}

configure() {  # PRESET [CMAKE_ARGUMENT...]
  cmake --preset "$@" >"build/configure-$1.log" 2>&1 && return
  cat "build/configure-$1.log" >&2
  has_apt || print_dependencies >&2
  return 1
}

compile() {  # PRESET [TARGET...]
  export CMAKE_BUILD_PARALLEL_LEVEL=${CMAKE_BUILD_PARALLEL_LEVEL:-$(compiler_jobs)}  # tidy.py reads it too
  cmake --build --preset "$1" ${2:+--target "${@:2}"}
}

# build_product [PACKAGE...]: installs the dependencies and these packages, and builds ordeal and raftd.
build_product() {
  check_disk_space 1
  install_missing "${build_packages[@]}" "$@"
  configure release
  compile release ordeal raftd
}
