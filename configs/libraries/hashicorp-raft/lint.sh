#!/bin/sh
# Checks the formatting and runs go vet.
set -eu
cd "$(dirname "$0")"
unformatted=$(gofmt -l ./*.go)
if [ -n "$unformatted" ]; then
  echo "run gofmt -w on: $unformatted" >&2
  exit 1
fi
go vet .
