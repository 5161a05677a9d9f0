#include "checker/models/reported_initial.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

namespace ordeal::checker {
namespace {

constexpr std::size_t first_events = 100'000;

// The kinds of values that the history reads and writes.
struct Shapes {
  bool numbers = false, texts = false, lists = false, maps = false;

  void note(Atom atom, const Vocabulary& vocabulary) {
    if (atom.is_integer()) numbers = true;
    if (!atom.is_named()) return;
    const Value& value = vocabulary.named(atom);
    texts = texts || value.get_if<std::string>() != nullptr;
    lists = lists || value.get_if<List>() != nullptr;
    maps = maps || value.get_if<Map>() != nullptr;
    numbers = numbers || value.get_if<std::int64_t>() != nullptr || value.get_if<double>() != nullptr;
  }
  bool any() const { return numbers || texts || lists || maps; }
};

Shapes shapes_in(EventSource& source) {
  Shapes shapes;
  std::size_t seen = 0;
  source.rewind();
  for (auto batch = source.next(); !batch.empty() && seen < first_events; batch = source.next()) {
    for (const CompactEvent& event : batch) {
      shapes.note(event.value, source.vocabulary());
      shapes.note(event.second, source.vocabulary());
    }
    seen += batch.size();
  }
  source.rewind();
  return shapes;
}

Value of_registers(const Shapes& shapes, const Value& reported) {
  const bool is_number = reported.get_if<std::int64_t>() != nullptr || reported.get_if<double>() != nullptr;
  if (is_number && shapes.texts && !shapes.numbers) return to_string(reported);
  if (!shapes.any()) return reported;
  if (reported.get_if<List>() != nullptr && !shapes.lists) {
    throw std::invalid_argument(
        fmt::format("the initial value is the list {}, but no value in this history is a list; specify one initial "
                    "value for all keys, such as 0",
                    to_string(reported)));
  }
  const Map* map = reported.get_if<Map>();
  if (map == nullptr || shapes.maps) return reported;
  const bool all_alike =
      std::all_of(map->begin(), map->end(), [&](const Field& field) { return field.second == map->front().second; });
  if (!map->empty() && all_alike) return of_registers(shapes, map->front().second);
  throw std::invalid_argument(
      fmt::format("the initial value is the map {}, but no value in this history is a map, and per-key initial values "
                  "are not supported; specify one initial value for all keys, such as 0, or check the keys separately",
                  to_string(reported)));
}

}  // namespace

Value reported_initial(EventSource& source, const Model& model, const Value& reported) {
  const bool holds_anything =
      model.name == ModelName::register_ || model.name == ModelName::cas_register || model.name == ModelName::kv;
  const Value value = holds_anything && !reported.is_nil() ? of_registers(shapes_in(source), reported) : reported;
  model.initial(value);  // throws if the model cannot begin with it
  return value;
}

}  // namespace ordeal::checker
