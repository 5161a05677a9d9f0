#!/usr/bin/env bash
# Tests summarize_tests.py with a real ctest, on tests that pass, fail and skip.
set -euo pipefail
summarize=$(realpath "$(dirname "$0")")/summarize_tests.py
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
cd "$directory"
cat >CTestTestfile.cmake <<'END'
add_test(Passes sh -c "echo skipped: only a word")
add_test(Fails sh -c "echo noise; echo a.cc:1: Failure; echo 2 is not 3; exit 1")
add_test(Unbuilt missing-program)
add_test(Script sh -c "echo skipped: no sshd; exit 77")
add_test(Silent sh -c "exit 77")
add_test(First sh -c "echo a.cc:3: Skipped; echo no '<etcd>'; echo more; exit 77")
add_test(Second sh -c "echo b.cc:9: Skipped; echo no '<etcd>'; exit 77")
set_tests_properties(Script Silent First Second PROPERTIES SKIP_RETURN_CODE 77)
END
ctest -E Second --output-junit 1.xml >ctest.log 2>&1 || true
ctest -R Second --output-junit 2.xml >ctest.log 2>&1
diff - <("$summarize" . || echo "exit code $?") <<'END'

Skipped:
  2 tests: no <etcd>
      First
      Second
  1 test: no reason was given
      Silent
  1 test: no sshd
      Script

From the output of Fails:
  a.cc:1: Failure
  2 is not 3

From the output of Unbuilt:
  Unable to find executable: missing-program

Failed:
  Fails
  Unbuilt

1 passed, 2 failed, 4 skipped
exit code 1
END
if "$summarize" missing; then echo "a suite without results passed" >&2; exit 1; fi
