#!/bin/sh
# Builds target/server.jar. Requires JDK 17 and Maven 3.6.3, or later versions.
set -eu
cd "$(dirname "$0")"
rm -rf target/lib target/warm-up
mvn --batch-mode --quiet compiler:compile jar:jar dependency:copy-dependencies

# RocksDB would unpack its native library at every start, and leave it behind when killed.
(cd target/lib && jar xf rocksdbjni-*.jar librocksdbjni-linux64.so librocksdbjni-linux-aarch64.so)

# Tests restart nodes often, and an archive of the loaded classes shortens every start.
java @jvm.options -Djava.library.path=target/lib -XX:ArchiveClassesAtExit=target/server.jsa \
  -cp "$PWD/target/server.jar" kv.WarmUp target/warm-up >target/warm-up.log 2>&1 ||
  echo "warning: the warm-up failed, so nodes may start slowly; see $PWD/target/warm-up.log" >&2
