#include "harness/record/directory/points_file.h"

#include "harness/record/results/stored_json.h"

namespace ordeal::harness {

void write_points(const RunDirectory& directory, const std::vector<nemesis::Point>& points) {
  write_file(directory.path() / points_file, to_json_line(points));
}

std::optional<std::vector<nemesis::Point>> read_points(const RunDirectory& directory) {
  if (!exists(directory.path() / points_file)) return std::nullopt;
  const std::filesystem::path file = directory.path() / points_file;
  return from_json<std::vector<nemesis::Point>>(read_file(file), {file, "repeat the run"});
}

}  // namespace ordeal::harness
