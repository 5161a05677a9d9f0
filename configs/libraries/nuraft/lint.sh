#!/bin/sh
# Checks the formatting.
set -eu
cd "$(dirname "$0")"
clang-format-19 --dry-run -Werror src/*
