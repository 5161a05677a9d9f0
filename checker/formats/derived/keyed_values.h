// Histories whose values also contain the key or a version, as Jepsen's and Maelstrom's clients write them.  Pure; one
// thread.
//
//   invoke write [7 1]           the key of Jepsen's independent tests: write 1 to the object 7
//   invoke read  [7 nil]         read it          -> ok read [7 1]
//   invoke cas   [7 [1 2]]       or [7 1 2]: compare and set it
//   invoke read  [7 [nil nil]]   a version beside the value, as in Jepsen's tests of etcd -> ok read [7 [3 1]]. The
//                                version is dropped, since no model uses it
//
// A register that holds pairs looks the same, except for its reads: they are called with nil, since no caller knows the
// value in advance. So a history is taken for this form only if every call of a client has it, and at least one that is
// no cas has nil behind the key or version.

#pragma once

#include <memory>
#include <string>

#include "checker/formats/history_stream.h"

namespace ordeal::checker {

// The same history with its keys, if `keyed` or the values of its first events show that it has any. Needs no more
// memory than `history` does. Reading throws FormatError if a call has no key.
std::unique_ptr<HistoryStream> with_keys(std::unique_ptr<HistoryStream> history, Keyed keyed, std::string file_name);

}  // namespace ordeal::checker
