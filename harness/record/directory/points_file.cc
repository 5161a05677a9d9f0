#include "harness/record/directory/points_file.h"

#include <boost/json.hpp>

namespace ordeal::harness {

void write_points(const RunDirectory& directory, const std::vector<nemesis::Point>& points) {
  write_file(directory.path() / points_file, boost::json::serialize(boost::json::value_from(points)) + '\n');
}

std::optional<std::vector<nemesis::Point>> read_points(const RunDirectory& directory) {
  if (!exists(directory.path() / points_file)) return std::nullopt;
  return boost::json::value_to<std::vector<nemesis::Point>>(
      boost::json::parse(read_file(directory.path() / points_file)));
}

}  // namespace ordeal::harness
