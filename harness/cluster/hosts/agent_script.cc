#include "harness/cluster/hosts/agent_script.h"

#include <cassert>

namespace ordeal::harness {

std::string agent_command_line() {
  const std::string script =
      "trap : HUP INT TERM; umask 077; agent=; cache=${XDG_CACHE_HOME:-$HOME/.cache}/ordeal; "
      "echo ordeal host; "
      "while read -r sum size path; do "
      "test \"$sum\" = run && break; "
      "file=$cache/$sum/${path##*/}; "
      "if test -x \"$path\" && test \"$(sha256sum < \"$path\")\" = \"$sum  -\"; then file=$path; "
      "elif test -x \"$file\"; then :; "
      "else echo send; mkdir -p \"$cache/$sum\" && head -c \"$size\" > \"$file.$$\" && chmod 700 \"$file.$$\" && "
      "test \"$(sha256sum < \"$file.$$\")\" = \"$sum  -\" && mv \"$file.$$\" \"$file\" || "
      "{ rm -f \"$file.$$\"; exit 1; }; fi; "
      "case $path in */lib/ordeal/*.so.*) set -- \"$@\" \"$file\"; echo \"have $file\"; continue;; esac; "
      "test $# = 0 || test \"$file\" = \"$path\" || ln -sf \"$@\" \"$cache/$sum/\"; "
      "ldd \"$file\" 2>&1 < /dev/null | grep \"not found\" | while read -r line; do echo \"lacks $line\"; done; "
      "echo \"have $file\"; agent=${agent:-$file}; "
      "done; "
      "test \"$sum\" = run || exit 1; "
      "\"$agent\" agent; code=$?; \"$agent\" agent --undo < /dev/null; exit $code";
  assert(script.find_first_of("'\\!\n") == std::string::npos && "shells differ about these in quotes");
  return "exec sh -c '" + script + "'";
}

}  // namespace ordeal::harness
