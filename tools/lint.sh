#!/usr/bin/env bash
# Runs one linter over the repository, including uncommitted files. If the linter is not installed, it exits with 77,
# which skips the test. With ORDEAL_REQUIRE_LINTERS=1, as in CI, that is an error.
#
#   lint.sh clang-format | shellcheck | flake8 | mypy | eslint | actionlint
#   lint.sh clang-tidy BUILD            the files that differ from the baseline
#   lint.sh clang-tidy-all BUILD [FILE...]
set -euo pipefail
cd "$(dirname "$0")/.."

# Advance this only to a commit at which `./test.sh tidy` passes.
tidy_baseline=f35e5cec

require() {
  command -v "$1" >/dev/null && return
  [ "${ORDEAL_REQUIRE_LINTERS:-}" != 1 ] || { echo "error: $1 is not installed" >&2; exit 1; }
  echo "skipped: $1 is not installed"
  exit 77
}

files_matching() {  # REGEX
  if [ -e .git ]; then
    git ls-files --cached --others --exclude-standard | grep -vxFf <(git ls-files --deleted)
  else
    find . \( -path ./build -o -path ./store \) -prune -o -type f -printf '%P\n'
  fi | grep -E "$1"
}

run_on_files() {  # COMMAND... <FILES
  require "$1"
  xargs -d '\n' "$@"
}

# Fails if the history lacks the baseline, as in a shallow clone or a source archive, or if the checks have changed.
changed_since_baseline() {
  [ -e .git ] && git diff --quiet "$tidy_baseline" -- .clang-tidy 2>/dev/null &&
    git diff --name-only --no-renames --diff-filter=d "$tidy_baseline" -- '*.cc' '*.h' &&
    git ls-files --others --exclude-standard '*.cc' '*.h'
}

cxx='\.(cc|h)$'  # the example on NuRaft uses .cpp and .hpp, because clang-tidy would need that library's headers
case $1 in
  clang-format) files_matching '\.(cc|h|cpp|hpp)$' | run_on_files clang-format-19 --dry-run -Werror ;;
  shellcheck)
    mapfile -t files < <(files_matching .)
    grep -lE '^(#!.*sh$|# shellcheck shell=)' "${files[@]}" | run_on_files shellcheck -x --severity=warning ;;
  flake8) files_matching '\.py$' | run_on_files flake8 --max-line-length=120 ;;
  mypy)
    files_matching '\.py$' | grep -vE '_test\.py$|(^|/)(tests|testdata)/' |
      run_on_files mypy --strict --scripts-are-modules --ignore-missing-imports --disable-error-code=import \
        --cache-dir=build/mypy ;;
  eslint)
    export NODE_PATH=/usr/share/nodejs  # Debian's modules, for a Node.js that comes from elsewhere
    files_matching '\.js$' | run_on_files eslint --no-eslintrc --config tools/eslint.json --format unix ;;
  actionlint) files_matching '^\.github/workflows/' | run_on_files actionlint ;;
  clang-tidy)
    require clang-tidy-19
    { changed_since_baseline || files_matching "$cxx"; } | run_on_files tools/tidy.py "$2" ;;
  clang-tidy-all)
    require clang-tidy-19
    if [ $# -gt 2 ]; then printf '%s\n' "${@:3}"; else files_matching "$cxx"; fi | run_on_files tools/tidy.py "$2" ;;
  *) sed -n 's/^#   //p' tools/lint.sh >&2; exit 2 ;;
esac
