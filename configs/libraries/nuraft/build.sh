#!/bin/sh
# Builds ./server with the NuRaft that is installed in NURAFT_PREFIX (default: /usr/local).
set -eu
prefix=${NURAFT_PREFIX:-/usr/local}
if [ ! -e "$prefix/include/libnuraft/nuraft.hxx" ]; then
  echo "NuRaft is not installed in $prefix; install it, and set NURAFT_PREFIX to its CMAKE_INSTALL_PREFIX" >&2
  exit 1
fi
prefix=$(realpath "$prefix")
cd "$(dirname "$0")"
"${CXX:-c++}" -std=c++20 -O1 -Wall -Wextra -isystem "$prefix/include" -o server src/main.cpp \
  -L"$prefix/lib" -Wl,-rpath,"$prefix/lib" -lnuraft -pthread
