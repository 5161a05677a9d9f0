#include "checker/formats/foreign/log_fields.h"

#include <algorithm>
#include <unordered_set>

#include "checker/formats/event_fields.h"

namespace ordeal::checker {

const std::string* LogColumn::declared(const Value& value, bool exactly) const {
  if (mapping == nullptr || mapping->meanings.empty()) return nullptr;
  return mapping->meaning_of(value.is_nil() ? "" : unquoted(value), exactly);
}

std::string LogColumn::word_for(const Value& value) const {
  const std::string* meant = declared(value);
  return meant == nullptr ? unquoted(value) : *meant;
}

const LogCell* LogRow::find(Role role) const {
  const LogCell* found = nullptr;
  for (const LogCell& cell : cells) {
    if (cell.column->meaning.role == role && (found == nullptr || is_unset(*found->value))) found = &cell;
  }
  return found;
}

const Value& LogRow::value(Role role) const {
  static const Value nil;
  const LogCell* cell = find(role);
  const std::string* meant = cell == nullptr ? nullptr : cell->column->declared(*cell->value, /*exactly=*/true);
  return cell == nullptr || (meant != nullptr && *meant == "absent") ? nil : *cell->value;
}

std::string LogRow::text(Role role) const {
  const LogCell* cell = find(role);
  return cell == nullptr || cell->value->is_nil() ? "" : cell->column->word_for(*cell->value);
}

LogFields::LogFields(const std::vector<Record>& records, const std::vector<FieldMapping>& mappings)
    : mappings_(mappings) {
  rows_.reserve(records.size());
  for (const Record& record : records) {
    LogRow row{&record};
    row.cells.reserve(rows_.empty() ? 0 : rows_.back().cells.size());
    flatten(record.fields, "", Side::top, row);
    rows_.push_back(std::move(row));
  }
  keep_operations();
  settle_roles();
  drop_contested_roles();
}

const LogColumn* LogFields::find(Role role) const {
  const auto found =
      std::ranges::find_if(columns_, [&](const LogColumn& one) { return one.meaning.role == role && one.cells > 0; });
  return found == columns_.end() ? nullptr : &*found;
}

bool LogFields::varies(const LogColumn& column) const {
  return column.examples.size() > 1 || (column.set_cells > 0 && column.set_cells < rows_.size());
}

const NameMeaning& LogFields::meaning(const std::string& name, Side side) {
  const auto [found, is_new] = meanings_[static_cast<std::size_t>(side)].try_emplace(name);
  if (is_new) found->second = meaning_of_name(name, side);
  return found->second;
}

// nullopt: the map is one value.
std::optional<Side> LogFields::side_of_nested(const Field& field, const Map& record) {
  const Map& inner = *field.second.get_if<Map>();
  const auto find = [&](const Map& fields, Side side, Role role) {
    const auto found = std::ranges::find(fields, role, [&](const Field& one) { return meaning(one.first, side).role; });
    return found == fields.end() ? nullptr : &found->second;
  };
  if (const std::optional<Side> side = side_within(field.first)) return side;
  const auto has_role = [&](const Field& one) { return meaning(one.first, Side::top).role.has_value(); };
  if (!has_role(field)) return std::ranges::all_of(inner, has_role) ? std::optional(Side::top) : std::nullopt;
  if (meaning(field.first, Side::top).role != Role::value) return std::nullopt;
  // Porcupine's events: Value is the request if Kind is false, and the response if Kind is true.
  if (const Value* kind = find(record, Side::top, Role::type); kind != nullptr && kind->get_if<bool>() != nullptr)
    return *kind == Value(true) ? Side::output : Side::input;
  const bool is_request = std::ranges::any_of(std::array{Role::op, Role::key, Role::expected},
                                              [&](Role role) { return find(inner, Side::input, role) != nullptr; });
  return is_request ? std::optional(Side::input) : std::nullopt;
}

void LogFields::flatten(const Map& fields, const std::string& prefix, Side side, LogRow& row) {
  for (const Field& field : fields) {
    const std::string path = prefix + field.first;
    const Map* inner = field.second.get_if<Map>();
    std::optional<Side> within;
    if (inner != nullptr && std::ranges::count(mappings_, path, &FieldMapping::path) == 0) {
      const auto is_inside = [&](const FieldMapping& one) { return one.path.starts_with(path + '.'); };
      if (prefix.empty()) within = side_of_nested(field, fields);
      if (!within && std::ranges::any_of(mappings_, is_inside)) within = side_within(field.first).value_or(side);
    }
    if (within) {
      flatten(*inner, path + '.', *within, row);
    } else {
      row.cells.push_back({.column = &column(path, field.first, side), .value = &field.second});
    }
  }
}

LogColumn& LogFields::column(const std::string& path, const std::string& name, Side side) {
  LogColumn*& column = by_path_[static_cast<std::size_t>(side)][path];
  if (column != nullptr) return *column;
  column = &columns_.emplace_back(LogColumn{.path = path, .side = side, .meaning = meaning(name, side)});
  std::optional<Role>& role = column->meaning.role;
  if (const auto mapping = std::ranges::find(mappings_, path, &FieldMapping::path); mapping != mappings_.end()) {
    column->mapping = &*mapping;
    const bool keeps_its_words = role == mapping->role || (role == Role::error && mapping->role == Role::outcome);
    if (!keeps_its_words) column->meaning = meaning_of_role(mapping->role);
  }
  return *column;
}

void LogFields::keep_operations() {
  constexpr std::size_t most_examples = 8;
  const auto exists = [&](Role role) {
    return std::ranges::any_of(columns_, [&](const LogColumn& one) { return one.meaning.role == role; });
  };
  const bool has_clients = exists(Role::client), has_ops = exists(Role::op);
  std::erase_if(rows_, [&](const LogRow& row) {
    const auto has = [&](Role role) { return !is_unset(row.value(role)); };
    if (plain_word(row.text(Role::client)) == "nemesis") {
      nemesis_rows_.push_back(row);
      return true;
    }
    if (has(Role::client) || has(Role::op) || is_transaction(row.value(Role::value))) return false;
    if (has_clients ? row.value(Role::type).get_if<bool>() != nullptr : !has_ops || has(Role::type)) return false;
    const bool has_data = has(Role::key) || has(Role::value) || has(Role::result);
    anonymous_records_ += has_data || type_meant_by(row.text(Role::type)) == EventType::fail ? 1 : 0;
    return true;
  });
  for (const LogRow& row : rows_) {
    for (const auto [column, value] : row.cells) {
      ++column->cells;
      if (is_unset(*value)) continue;
      ++column->set_cells;
      const auto is_same = [value = value](const Value* example) { return *example == *value; };
      if (column->examples.size() < most_examples && std::ranges::none_of(column->examples, is_same))
        column->examples.push_back(value);
    }
  }
}

// Some names mean different things in different logs, which the other fields and the values tell apart.
void LogFields::settle_roles() {
  const auto has_type = [](const LogColumn& column, std::optional<EventType> wanted) {
    return column.meaning.role == Role::type && std::ranges::any_of(column.examples, [&](const Value* value) {
             const std::optional<EventType> type = type_meant_by(column.word_for(*value));
             return wanted ? type == wanted : type.has_value();
           });
  };
  const bool has_events = std::ranges::any_of(columns_, [&](const auto& c) { return has_type(c, EventType::invoke); });
  has_whole_operations_ = !has_events && find(Role::start) != nullptr && find(Role::end) != nullptr;
  has_invocations_ = has_events || has_whole_operations_;
  const bool has_op = find(Role::op) != nullptr, has_time = has_whole_operations_ || find(Role::time) != nullptr;
  const auto is_version = [&](const LogColumn& one) {  // only a log with the fields of MIT 6.5840 needs no --field
    return one.meaning.role == Role::version &&
           (one.mapping != nullptr || (one.side == Side::input && find(Role::error) != nullptr));
  };
  const bool has_versions = std::ranges::any_of(columns_, is_version);
  for (LogColumn& column : columns_) {
    std::optional<Role>& role = column.meaning.role;
    if (has_type(column, std::nullopt) && has_whole_operations_) role = Role::outcome;
    if ((role == Role::start || role == Role::end) && !has_whole_operations_) role.reset();
    if (column.mapping != nullptr) continue;
    if (role == Role::type && !has_type(column, std::nullopt) && !has_op) role = Role::op;
    if (role == Role::type && (has_whole_operations_ || (has_events && !has_type(column, std::nullopt)))) role.reset();
    if (role == Role::version && !has_versions) role.reset();
    const auto is_data = [&](const Value* value) { return !outcome_in(column.meaning, *value); };  // as in {"Ok": "a"}
    if (role != Role::error && column.meaning.is_flag && std::ranges::any_of(column.examples, is_data)) role.reset();
    if (role && role < Role::time && role != Role::id && std::ranges::count(mappings_, role, &FieldMapping::role) > 0)
      role.reset();
    if (column.path == logger_time) role = has_time ? Role::ignore : Role::time;
  }
}

void LogFields::drop_contested_roles() {
  std::unordered_set<LogColumn*> contested;
  std::unordered_set<Value, ValueHash> ids;
  for (const LogRow& row : rows_) {
    for (const auto [column, value] : row.cells) {
      const std::optional<Role> role = column->meaning.role;
      if (!role || role > Role::time || is_unset(*value)) continue;
      if (role == Role::id) {  // an `id` that repeats may as well be a key or a client
        const bool begins = has_whole_operations_ || type_meant_by(row.text(Role::type)) == EventType::invoke;
        if (plain_word(column->path) == "id" && (begins || !has_invocations_) && !ids.insert(*value).second)
          contested.insert(column);
      } else if (const LogCell* first = row.find(*role); first->value != value && *first->value != *value) {
        contested.insert({first->column, column});
      }
    }
  }
  const auto is_declared = [](const LogColumn* one) { return one->mapping != nullptr; };
  for (LogColumn* column : contested) {
    if (!is_declared(column) || std::ranges::count(mappings_, column->mapping->role, &FieldMapping::role) > 1)
      column->meaning.role.reset();
  }
}

}  // namespace ordeal::checker
