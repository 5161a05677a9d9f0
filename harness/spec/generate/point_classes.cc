#include "harness/spec/generate/point_classes.h"

#include <fmt/format.h>

namespace ordeal::harness::generate {

ClassifiedPoint PointClassifier::add(const std::string& node, const std::string& name, const std::string& sender) {
  Past& past = pasts_[node];
  const nemesis::Event event{kind_, ++past.counts[{sender, name}], nemesis::Place::named, node, name, sender};
  const bool is_landmark = kind_ == nemesis::EventKind::file_operation && past.names.insert(name).second;
  const std::optional<nemesis::Event> landmark = is_landmark ? std::nullopt : past.landmark;
  if (is_landmark) {
    past.landmark = event;
    past.counts.clear();
  }
  const std::string previous = std::exchange(past.previous, name);
  const std::string context = fmt::format("{}, {}, {}", landmark ? landmark->text : "", previous, name);
  return {event, landmark, previous, context, ++past.rounds[{sender, context}]};
}

}  // namespace ordeal::harness::generate
