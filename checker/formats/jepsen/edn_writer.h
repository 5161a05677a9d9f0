// Writes a history as EDN, one map a line, as Jepsen's tools (Knossos, Elle) read it.  Pure; any thread.
//
//   {:index 12, :time 1250034100, :process 3, :type :invoke, :f :write, :value ["7" 41], :independent true, :node "n2"}
//
// The value of an event with a key is Jepsen's independent tuple [key value]. In EDN that looks like any list of two,
// so :independent marks it for our own reader. Empty fields are left out, except :value. A transaction ("txn") keeps
// its micro-operations, with their functions as keywords: [[:r "x" nil] [:w "y" 2]]. Whole numbers beyond 64 bits end
// with N.

#pragma once

#include <string>

#include "checker/event.h"

namespace ordeal::checker {

std::string write_edn_line(const Event& event);  // without the newline

}  // namespace ordeal::checker
