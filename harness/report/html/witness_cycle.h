// A cycle of transactions as a picture: a box for each, with what it did and where, and an arrow for each reason why it
// must come before the next. Pure; any thread.
//
//   +-> [ T1  process 0 at n2    append 1 to x, append 1 to y ]
//   |      |  T2 read 1 from x, which T1 appended
//   |   [ T2  process 1 at n3    read x → [1], read y → []    ]
//   +------'  T2 read y without 1, which T1 appended

#pragma once

#include <string>

#include "checker/verdict.h"
#include "harness/report/html/svg.h"

namespace ordeal::harness {

struct CyclePicture {
  double width = 0, height = 0;  // 0: the witness has no cycle, or one that is too long to draw
  std::string spoken = {};
};

// Narrow enough for a phone. Its upper edge is at `above`, which counts for the height.
CyclePicture draw_cycle(Svg& svg, const checker::Witness& witness, double above);

// As an <svg> for a page on which `id` is unique; empty if there is nothing to draw.
Markup witness_cycle(const checker::Witness& witness, const std::string& id);

}  // namespace ordeal::harness
