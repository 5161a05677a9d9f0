// What the panels of the run's chart share: the time axis, and the look of a panel. Pure; any thread.

#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "harness/record/events/time_slices.h"
#include "harness/report/html/svg.h"

namespace ordeal::harness {

struct ChartFrame {
  std::chrono::nanoseconds end{1};  // where the time axis ends; it begins with the run; above 0
  double width = 1080;              // of the drawing; one for a phone has about 360
  double left = 104;                // where the axis begins
  double right_edge = width - 14;

  bool is_narrow() const { return width < 600; }
  double x(std::chrono::nanoseconds time) const;
  double slice_begin(const TimeSlices& slices, std::size_t at) const;
  double slice_end(const TimeSlices& slices, std::size_t at) const;

  void draw_time_axis(Svg& svg, double top, double bottom) const;
  void draw_panel(Svg& svg, const char* name, double y, double height) const;
  void draw_level(Svg& svg, double y, const std::string& label) const;  // a horizontal line of the grid

  struct Key {
    const char* style;
    const char* words;
  };
  void draw_legend(Svg& svg, double panel_top, const std::vector<Key>& keys) const;
};

}  // namespace ordeal::harness
