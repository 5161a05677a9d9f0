#!/bin/sh
# Builds target/server.jar. Requires JDK 17 and Maven 3.6.3, or later versions.
set -eu
cd "$(dirname "$0")"
rm -rf target/lib
mvn --batch-mode --quiet compiler:compile jar:jar dependency:copy-dependencies
