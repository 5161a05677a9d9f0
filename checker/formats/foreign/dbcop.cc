#include "checker/formats/foreign/dbcop.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checker/formats/derived/implied_calls.h"
#include "checker/formats/json/json_value.h"
#include "checker/formats/text/text_format.h"

namespace ordeal::checker {
namespace {

[[noreturn]] void reject_dbcop(const std::string& place, const Value& found, std::string_view expected) {
  throw FormatError(fmt::format("{}: found {}; expected {}", place, in_words(found), expected));
}

Value dbcop_access(const Value& event, const std::string& place) {
  for (const auto& [name, f] : {std::pair("Read", "r"), std::pair("Write", "w")}) {
    const Value* access = event.find(name);
    if (access == nullptr || access->find("variable") == nullptr) continue;
    const Value* version = access->find("version");
    return List{f, *access->find("variable"), version == nullptr ? Value() : *version};
  }
  const bool* writes = event.find_as<bool>("write");
  const Value *variable = event.find("variable"), *value = event.find("value");
  if (writes == nullptr || variable == nullptr || value == nullptr) {
    reject_dbcop(place, event, R"(an event of dbcop, such as {"Read": {"variable": 0, "version": 1}})");
  }
  return List{*writes ? "w" : "r", *variable, !*writes && *value == Value(0) ? Value() : *value};
}

Event dbcop_completion(const Value& transaction, Process session, const std::string& place) {
  const List* events = transaction.find_as<List>("events");
  const bool* committed = transaction.find_as<bool>("committed");
  if (committed == nullptr) committed = transaction.find_as<bool>("success");
  if (events == nullptr || committed == nullptr) {
    reject_dbcop(place, transaction, R"(a transaction of dbcop: {"events": [...], "committed": true})");
  }
  List accesses;
  for (const Value& event : *events) {
    if (event.field_or("success", true)) accesses.push_back(dbcop_access(event, place));
  }
  return {.process = session, .type = *committed ? EventType::ok : EventType::fail, .f = "txn", .value = accesses};
}

}  // namespace

std::optional<HistoryFile> read_dbcop(std::string_view text, const std::string& file_name, ReadMemory memory) {
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  const std::string_view head = text.substr(0, judged_bytes);
  if (head.find("\"events\"") == head.npos || head.find("\"variable\"") == head.npos) return std::nullopt;
  Cursor cursor(text, file_name, 0, memory);
  cursor.expect_document();
  const Value document = parse_json(cursor);
  const List* sessions = document.find("data") == nullptr ? document.get_if<List>() : document.find_as<List>("data");
  const auto is_list = [](const Value& session) { return session.get_if<List>() != nullptr; };
  if (sessions == nullptr || !std::ranges::all_of(*sessions, is_list)) return std::nullopt;
  skip_json_blanks(cursor);
  if (!cursor.at_end()) cursor.fail("one history per file");
  // Sessions run concurrently, so taking their transactions in turns gives the search the best first guess.
  std::vector<std::pair<std::size_t, Event>> turns;
  for (std::size_t session = 0; session < sessions->size(); ++session) {
    const List& transactions = *(*sessions)[session].get_if<List>();
    for (std::size_t turn = 0; turn < transactions.size(); ++turn) {
      const std::string place = fmt::format("{}: session {}, transaction {}", file_name, session + 1, turn + 1);
      turns.emplace_back(turn, dbcop_completion(transactions[turn], static_cast<Process>(session + 1), place));
    }
  }
  std::stable_sort(turns.begin(), turns.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  History completions;
  for (auto& [turn, event] : turns) completions.push_back(std::move(event));
  return HistoryFile{.events = with_implied_calls(completions, CallTime::earliest),
                     .format = "dbcop's JSON",
                     .notes = {.has_real_time = false}};
}

}  // namespace ordeal::checker
