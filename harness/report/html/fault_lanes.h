// Draws the faults of a run as bars above its charts, and the unexpected node exits. One thread.
//
// A few faults are packed into as few lanes as their labels allow, each with its name. Many faults have one lane for
// each kind, with a column for each slice of time, whose height shows how many were injected then. So even thousands
// fit into one picture.

#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/record/events/fault_spans.h"
#include "harness/record/results/results.h"
#include "harness/report/html/chart_frame.h"

namespace ordeal::harness {

class FaultLanes {
 public:
  // `frame` must outlive this object.
  FaultLanes(const std::vector<FaultSpan>& spans, const Results& results, const ChartFrame& frame);

  double height() const;
  void draw(Svg& svg, double y) const;
  // The times of faults that had effect, as faint bands through the panels from `top` to `bottom`.
  void draw_shadows(Svg& svg, double top, double bottom) const;

 private:
  struct Bar {
    double begin = 0, end = 0, label_x = 0;
    std::size_t lane = 0;
    double height = 0;  // from the lane's floor
    bool effect = true;
    std::string style, label, tooltip;
  };

  void place_label(Bar& bar) const;
  void pack(const FaultSpan& span, std::vector<double>& lane_ends);
  void group(const std::vector<FaultSpan>& spans);
  Bar bar_of(const FaultSpan& span) const;
  void draw_exits(Svg& svg, double y) const;

  std::vector<NodeExit> exits_;  // the unexpected ones
  const ChartFrame& frame_;
  bool grouped_;
  std::vector<Bar> bars_;
  std::vector<std::string> lane_names_;  // when grouped: the kinds
  std::size_t lanes_ = 0;
};

}  // namespace ordeal::harness
