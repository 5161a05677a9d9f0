// Draws a Sequence, once for wide screens and once for narrow ones. Pure; any thread.
//
//            clients     n1          n2          n3
//   4.314 s     |    [leader 2] [follower 2]     |     fault: partition (n1 | n2 n3)
//               |        o-----------x-----------x     0.5 s: 31 packets; dropped: n1→n2 9/9, n1→n3 9/9
//   5.781 s     |<-------|           |           |     process 16: read → 87 ✗ impossible

#pragma once

#include "harness/report/html/markup.h"
#include "harness/report/html/sequence.h"

namespace ordeal::harness {

Markup sequence_diagram(const Sequence& sequence, const HistoryDigest& history);  // empty without nodes or rows

}  // namespace ordeal::harness
