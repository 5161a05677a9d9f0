# Where `ordeal mutants` and `ordeal scenario --matrix` find the build of NAME.patch: PREFIXNAME, next to ordeal.
prefix: raftd-mutant-
install: build them in the source tree with `cmake --build --preset release --target mutants`, and run build/release/bin/ordeal there
