#include "nemesis/plan/loss.h"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <iterator>
#include <map>
#include <set>

namespace ordeal::nemesis {

std::string to_string(const Loss& loss) {
  switch (loss.what) {
    case Loss::What::bytes:
      if (loss.bytes == 0) return "the size change of " + loss.file;
      return fmt::format("{} bytes of {}", loss.bytes, loss.file);
    case Loss::What::created:
      return fmt::format("the creation of {}", loss.file);
    case Loss::What::removed:
      return fmt::format("the deletion of {}", loss.file);
    case Loss::What::renamed:
      return fmt::format("the rename of {} to {}", loss.former, loss.file);
  }
  return loss.file;
}

std::vector<Loss> without_scratch_files(const std::vector<Loss>& losses) {
  std::map<std::string_view, std::pair<const Loss*, const Loss*>> changes;  // of each name the first and the last
  for (const Loss& loss : losses) {
    if (loss.what == Loss::What::bytes) continue;
    auto& [first, last] = changes.try_emplace(loss.file, &loss, &loss).first->second;
    if (loss.age > first->age) first = &loss;
    if (loss.age < last->age) last = &loss;
  }
  const auto is_of_scratch = [&](const Loss& loss) {
    if (loss.what == Loss::What::bytes) return loss.bytes == 0 && loss.file.ends_with(" (deleted)");
    const auto [first, last] = changes.at(loss.file);
    return loss.what != Loss::What::renamed && first->what == Loss::What::created && last->what == Loss::What::removed;
  };
  std::vector<Loss> others;
  std::ranges::remove_copy_if(losses, std::back_inserter(others), is_of_scratch);
  return others;
}

std::string name_below(std::string_view folder, std::string_view path) {
  const std::string whole = std::string(folder) + "/";
  for (std::size_t at = 0; at != std::string::npos; at = whole.find('/', at + 1)) {
    if (path.starts_with(whole.substr(at))) return std::string(path.substr(whole.size() - at));
  }
  return std::string(path);
}

std::string words_of(const std::vector<Loss>& losses) {
  constexpr std::size_t most = 5;
  assert(!losses.empty());
  // A file that is replaced again and again must not hide the others.
  std::set<std::string> distinct;
  std::string text = losses.front().node + " lost ";
  for (const Loss& loss : losses) {
    if (distinct.insert(to_string(loss)).second && distinct.size() <= most)
      text += (distinct.size() == 1 ? "" : ", ") + to_string(loss);
  }
  return distinct.size() <= most ? text : text + fmt::format(" and {} more", distinct.size() - most);
}

}  // namespace ordeal::nemesis
