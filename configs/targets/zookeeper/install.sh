#!/bin/sh
# Copies the jars of a ZooKeeper release into a directory with Maven: install.sh DIRECTORY [VERSION].
# If you have an unpacked release, pass that to --binary instead.
set -eu
here=$(dirname "$(realpath "$0")")
mkdir -p "${1:?usage: install.sh DIRECTORY [VERSION]}"
cd "$1"
[ -z "$(ls -A)" ] || { echo "$1 is not empty; choose a new directory" >&2; exit 2; }
cp "$here/pom.xml" .
mvn --batch-mode --quiet org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
  -Dzookeeper.version="${2:-3.9.6}" -DoutputDirectory=lib
chmod +x "lib/zookeeper-${2:-3.9.6}.jar"  # --binary accepts any executable file
echo "Use --target zookeeper --binary $PWD/lib/zookeeper-${2:-3.9.6}.jar"
