// images.json: what the crash images of a run have shown. No verdict depends on it. Any thread.

#pragma once

#include <boost/describe/class.hpp>
#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::harness {

inline constexpr const char* images_file = "images.json";

// An image on which its node did not start properly.
struct ImageCandidate {
  std::string disturbance{};  // to_string() of the one that leaves these files
  std::string symptom{};      // the same for the same problem, such as "ends with signal 6: assertion-failed"
};
BOOST_DESCRIBE_STRUCT(ImageCandidate, (), (disturbance, symptom))

struct ImageResults {
  std::uint64_t points = 0;        // all file operations
  std::uint64_t new_points = 0;    // the first of each class (point_classes.h)
  std::uint64_t tried_points = 0;  // new ones whose images, or equal ones, were all started
  std::uint64_t started = 0;       // images
  std::vector<ImageCandidate> candidates{};
  std::vector<std::string> control_symptoms{};  // of nodes that were started alone after a clean stop
  bool ran_out_of_time = false;
};
BOOST_DESCRIBE_STRUCT(ImageResults, (),
                      (points, new_points, tried_points, started, candidates, control_symptoms, ran_out_of_time))

}  // namespace ordeal::harness
