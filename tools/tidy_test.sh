#!/usr/bin/env bash
# Tests that the shortcuts of tidy.py and tidy_scope.cc hide no planted finding: tidy_test.sh BUILD
set -euo pipefail
tidy=$(realpath "$(dirname "$0")")/tidy.py
[ -f "$1/tools/libtidy-scope.so" ] || { echo "skipped: the headers of clang 19 are not installed"; exit 77; }
directory=$(realpath "$(mktemp -d)")
trap 'rm -rf "$directory"' EXIT
mkdir -p "$directory"/{build/Unity,checker}
ln -s "$(realpath "$1")"/{cmake,tools} "$directory/build"
cd "$directory/checker"
printf '#include "%s"\n' "$PWD"/{first,second}.cc >../build/Unity/group.cxx
echo "[{\"file\": \"$directory/build/Unity/group.cxx\", \"command\": \"c++\"}]" >../build/compile_commands.json

findings() {
  if "$tidy" ../build ./* >../output; then echo passed; fi
  sed -nE 's/.*checker\/([a-z.]+:[0-9]+):.*error: .*\[([a-z-]+).*/\1 \2/p' ../output | sort
}

echo "#include \"$PWD/included.h\"" | tee first.cc >unbuilt.cc
touch included.h second.cc
diff <(echo passed) <(findings)

echo 'inline bool is_blank(const std::string& text) { return text.size() == 0; }' | tee included.h >alone.h
diff - <(findings) <<'END'
alone.h:1 readability-container-size-empty
included.h:1 readability-container-size-empty
END

: | tee included.h >alone.h
echo 'bool same(int a) { return a == a; }' >unbuilt.cc
cat >second.cc <<'END'
using std::deque;
TEST(Planted, Bugs) {
  std::vector<std::string> texts; auto moved = std::move(texts);
  EXPECT_EQ(texts, moved);
  for (const auto text : moved) EXPECT_EQ(text, "");
}
END
diff - <(findings) <<'END'
second.cc:1 misc-unused-using-decls
second.cc:4 bugprone-use-after-move
second.cc:5 performance-for-range-copy
unbuilt.cc:1 misc-redundant-expression
END
