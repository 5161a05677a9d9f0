#!/bin/sh
# Builds ./server.
set -eu
cd "$(dirname "$0")"
target=${CARGO_TARGET_DIR:-target}
cargo build --locked --target-dir "$target"
install "$target/debug/raft-rs-server" server
