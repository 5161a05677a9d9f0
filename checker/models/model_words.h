// The names of the operations that some model has. Constants; any thread.

#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace ordeal::checker {

enum class WordKind : std::uint8_t {
  read,
  write,
  store,
  append,
  transaction,
  lock,
  add,
  count,
  transfer,
  queue,
  watch,
  generate,
  insert,
  log,
  lease,
  past
};

struct ModelWord {
  std::string_view f;
  WordKind kind;
};

inline constexpr ModelWord model_words[] = {
    {"read", WordKind::read},         {"write", WordKind::write},     {"cas", WordKind::write},
    {"get", WordKind::store},         {"put", WordKind::store},       {"delete", WordKind::store},
    {"append", WordKind::append},     {"txn", WordKind::transaction}, {"acquire", WordKind::lock},
    {"release", WordKind::lock},      {"lock", WordKind::lock},       {"unlock", WordKind::lock},
    {"add", WordKind::add},           {"broadcast", WordKind::add},   {"increment", WordKind::count},
    {"inc", WordKind::count},         {"decrement", WordKind::count}, {"dec", WordKind::count},
    {"transfer", WordKind::transfer}, {"enqueue", WordKind::queue},   {"dequeue", WordKind::queue},
    {"drain", WordKind::queue},       {"change", WordKind::watch},    {"watch", WordKind::watch},
    {"read-at", WordKind::past},      {"events", WordKind::past},     {"generate", WordKind::generate},
    {"insert", WordKind::insert},     {"send", WordKind::log},        {"poll", WordKind::log},
    {"assign", WordKind::log},        {"subscribe", WordKind::log},   {"grant", WordKind::lease},
    {"renew", WordKind::lease},       {"revoke", WordKind::lease},
};

inline bool is_known_function(std::string_view f) {
  return std::ranges::find(model_words, f, &ModelWord::f) != std::end(model_words);
}

}  // namespace ordeal::checker
