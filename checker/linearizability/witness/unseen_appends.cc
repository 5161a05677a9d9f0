#include "checker/linearizability/witness/unseen_appends.h"

#include <algorithm>

namespace ordeal::checker {
namespace {

constexpr std::size_t few_appends = 256;

std::size_t length(const Value& value) {
  if (const std::string* text = value.get_if<std::string>()) return text->size();
  const List* list = value.get_if<List>();
  return list == nullptr ? 0 : list->size();
}

bool shows(const Value& read, std::size_t from, const Value& appended) {
  if (from > length(read)) return false;
  if (const std::string* text = read.get_if<std::string>()) {
    const std::string* piece = appended.get_if<std::string>();
    return piece != nullptr && text->find(*piece, from) != std::string::npos;
  }
  const List* list = read.get_if<List>();
  return list != nullptr &&
         std::find(list->begin() + static_cast<std::ptrdiff_t>(from), list->end(), appended) != list->end();
}

}  // namespace

void leave_out_unseen_appends(const KeyHistory& key, StateId initial, std::vector<PreparedOperation>& operations,
                              std::vector<std::uint32_t>& given) {
  const bool appends = key.model->name == ModelName::kv_append || key.model->name == ModelName::list_append;
  if (!appends || operations.size() > few_appends) return;
  const bool any_put = std::any_of(operations.begin(), operations.end(),
                                   [](const PreparedOperation& operation) { return operation.overwrites(); });
  const std::size_t from = any_put ? 0 : length(key.known_states[initial]);
  const auto matters = [&](const PreparedOperation& append) {
    return std::any_of(operations.begin(), operations.end(), [&](const PreparedOperation& read) {
      return !read.optional() && read.needs != no_state &&
             shows(key.known_states[read.needs], from, key.effects[append.source].argument);
    });
  };
  std::vector<bool> kept(operations.size());
  for (std::size_t i = 0; i < operations.size(); ++i) {
    kept[i] = !operations[i].transforms || !operations[i].optional() || matters(operations[i]);
  }
  std::size_t count = 0;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    if (!kept[i]) continue;
    operations[count] = operations[i];
    given[count++] = given[i];
  }
  operations.resize(count);
  given.resize(count);
}

}  // namespace ordeal::checker
