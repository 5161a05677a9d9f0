#include "harness/record/events/recorded_losses.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

namespace ordeal::harness {
namespace {

using checker::Value;
using nemesis::Loss;

constexpr std::pair<Loss::What, std::string_view> changes[] = {
    {Loss::What::created, "created"}, {Loss::What::removed, "removed"}, {Loss::What::renamed, "renamed"}};

// Cuts the text at the first of these marks. Returns what stood before it; nullopt: there is none.
std::optional<std::string_view> cut(std::string_view& text, std::string_view mark) {
  const std::size_t at = text.find(mark);
  if (at == std::string_view::npos) return std::nullopt;
  const std::string_view before = text.substr(0, at);
  text.remove_prefix(at + mark.size());
  return before;
}

// "12 bytes of raft.db", "that raft.db was created"
std::optional<Loss> loss_in(std::string_view words, std::string_view node) {
  Loss loss{.node = std::string(node)};
  if (words.starts_with("that ")) {
    words.remove_prefix(5);
    if (const auto former = cut(words, " became ")) {
      loss.what = Loss::What::renamed;
      loss.former = *former;
      loss.file = words;
      return loss;
    }
    const auto file = cut(words, " was ");
    if (!file) return std::nullopt;
    loss.what = words.starts_with("removed") ? Loss::What::removed : Loss::What::created;
    loss.file = *file;
    return loss;
  }
  const auto bytes = cut(words, " bytes of ");
  if (!bytes) return std::nullopt;
  const auto read = std::from_chars(bytes->data(), bytes->data() + bytes->size(), loss.bytes);
  if (read.ec != std::errc() || read.ptr != bytes->data() + bytes->size()) return std::nullopt;
  loss.file = words;
  return loss;
}

}  // namespace

Value value_of(const std::vector<Loss>& losses) {
  checker::List list;
  for (const Loss& loss : losses) {
    checker::Map map{{"node", loss.node}, {"file", loss.file}};
    if (loss.what == Loss::What::bytes) map.emplace_back("bytes", loss.bytes);
    for (const auto& [what, word] : changes) {
      if (loss.what == what) map.emplace_back("change", std::string(word));
    }
    if (!loss.former.empty()) map.emplace_back("former", loss.former);
    map.emplace_back("age_ns", std::int64_t{loss.age.count()});
    list.emplace_back(std::move(map));
  }
  return list;
}

std::vector<Loss> losses_of(const Value& lost) {
  std::vector<Loss> losses;
  const auto* list = lost.get_if<checker::List>();
  if (list == nullptr) return losses;
  for (const Value& one : *list) {
    Loss loss{.node = one.text_at("node"),
              .file = one.text_at("file"),
              .former = one.text_at("former"),
              .bytes = one.field_or<std::int64_t>("bytes"),
              .age = std::chrono::nanoseconds(one.field_or<std::int64_t>("age_ns"))};
    const auto change = one.text_at("change");
    for (const auto& [what, word] : changes) {
      if (change == word) loss.what = what;
    }
    if (!loss.node.empty() && !loss.file.empty()) losses.push_back(std::move(loss));
  }
  return losses;
}

std::vector<Loss> losses_in_note(std::string_view note) {
  std::vector<Loss> losses;
  while (!note.empty()) {
    std::string_view of_node = note.substr(0, note.find("; "));
    note.remove_prefix(std::min(note.size(), of_node.size() + 2));
    const auto node = cut(of_node, " lost ");
    if (!node) continue;
    while (!of_node.empty()) {
      std::string_view words = of_node.substr(0, of_node.find(", "));
      of_node.remove_prefix(std::min(of_node.size(), words.size() + 2));
      if (words.ends_with(" more")) words = words.substr(0, words.rfind(" and "));
      if (auto loss = loss_in(words, *node)) losses.push_back(std::move(*loss));
    }
  }
  return losses;
}

}  // namespace ordeal::harness
