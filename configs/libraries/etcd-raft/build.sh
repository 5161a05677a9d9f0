#!/bin/sh
# Builds ./server.
set -eu
cd "$(dirname "$0")"
go build -o server .
