#!/bin/sh
# Checks the sources, including their format, against the Google Java style.
set -eu
cd "$(dirname "$0")"
mvn --batch-mode --no-transfer-progress checkstyle:check
