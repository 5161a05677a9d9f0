// points.json: the points that a run passed while it waited in vain for another one. Any thread.

#pragma once

#include <boost/describe/class.hpp>
#include <cstddef>
#include <optional>
#include <vector>

#include "harness/record/directory/run_directory.h"
#include "nemesis/inject/point.h"

namespace ordeal::nemesis {
BOOST_DESCRIBE_STRUCT(Point, (), (node, name, sender))
}

namespace ordeal::harness {

inline constexpr const char* points_file = "points.json";
inline constexpr std::size_t max_points = 20'000;  // later ones are not recorded

void write_points(const RunDirectory& directory, const std::vector<nemesis::Point>& points);
std::optional<std::vector<nemesis::Point>> read_points(const RunDirectory& directory);  // nullopt: there is no file

}  // namespace ordeal::harness
