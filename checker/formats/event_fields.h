// Makes an Event from the fields that a format has read: the rules that all formats share. Pure; any thread.
//
// Names and words may be in upper case ("TYPE":"INVOKE"), numbers may be texts, and texts may be keywords with their
// colon (":invoke"), as some programs turn EDN into JSON. `client` is another name for process, and `op` for f. A cas
// or an acquire that was answered with false did not succeed, also where it is called ok. A time is a whole number of
// nanoseconds; -1 and nil become 0. An index that is nil or negative counts as missing, as does a later index of 0.

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "checker/event.h"
#include "checker/formats/text/cursor.h"

namespace ordeal::checker {

std::optional<EventType> event_type_named(std::string_view name);  // "invoke", "ok", "fail", "info"
std::string_view name_of(EventType type);

enum class EventField : std::uint8_t { index, time, process, client, type, f, op, key, value, node, error, seek, none };
EventField event_field_named(std::string_view name);

// Whether the value is a list of micro-operations, such as [["append", 1, 5], ["r", 2, nil]].
bool is_transaction(const Value& value);

// Whether a further field cannot matter: the user has said so, or it numbers the operations, as op_id does.
bool is_irrelevant_field(std::string_view name, const IgnoredFields& ignored);

// Collects the fields of one event, in any order. The positions in the text are only for messages.
class EventBuilder {
 public:
  // Throws NeedsMapping if the field cannot have this value.
  void set(EventField field, Value value, const Cursor& cursor, std::size_t value_at);
  bool has(EventField field) const { return has_[static_cast<std::size_t>(field)]; }
  // `next_index` is used if the event has no index. Throws NeedsMapping if process, type or f is missing.
  Event finish(const Cursor& cursor, std::size_t event_at, std::uint64_t next_index);

 private:
  Event event_;
  Process client_ = 0;
  std::string op_;
  bool has_colons_ = false, seeks_ = false;
  std::array<bool, static_cast<std::size_t>(EventField::none)> has_ = {};
};

}  // namespace ordeal::checker
