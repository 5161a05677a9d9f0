#include "checker/formats/foreign/log_fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "checker/formats/jepsen/edn_forms.h"
#include "checker/formats/text/cursor.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t most_counted_values = 12, longest_counted_value = 100;

const Value* field_of_role(const Map& fields, Side side, Role role) {
  const auto found =
      std::ranges::find_if(fields, [&](const Field& one) { return meaning_of_name(one.first, side).role == role; });
  return found == fields.end() ? nullptr : &found->second;
}

bool stores_a_map(const Record& record) {
  const auto is_map = [](const Field& one) {
    return one.second.get_if<Map>() != nullptr && plain_word(one.first) == "value";
  };
  const auto value = std::ranges::find_if(record.fields, is_map);
  return value != record.fields.end() && field_of_role(record.fields, Side::top, Role::op) != nullptr &&
         field_of_role(*value->second.get_if<Map>(), Side::input, Role::expected) == nullptr;
}

void count_value(LogColumn& column, const Value& value) {
  if (!is_zero_value(value)) ++column.set_values;
  if (value.is_nil() || value.get_if<List>() != nullptr || value.get_if<Map>() != nullptr) return;
  const std::string text = name_of(value).substr(0, longest_counted_value);
  if (column.values.size() < most_counted_values || column.values.contains(text)) ++column.values[text];
}

}  // namespace

const std::string* LogColumn::mapped(const Value& value) const {
  if (mapping == nullptr || mapping->meanings.empty()) return nullptr;
  for (const std::string& wanted : {name_of(value), std::string("*")}) {
    for (const auto& [text, meant] : mapping->meanings) {
      if (text == wanted && (text != "*" || !value.is_nil())) return &meant;
    }
  }
  return nullptr;
}

FieldMapping LogColumn::example_for_outcome() const {
  FieldMapping example{.role = Role::outcome, .path = path};
  const auto usual = std::ranges::max_element(values, {}, [](const auto& one) { return one.second; });
  const bool has_ok = std::ranges::any_of(values, [](const auto& one) {
    return outcome_in(meaning_of_role(Role::outcome), one.first) == ReportedOutcome::ok;
  });
  for (const auto& [text, count] : values) {
    const std::optional<ReportedOutcome> known = outcome_in(meaning_of_role(Role::outcome), text);
    const char* meant = known == ReportedOutcome::absent                                              ? "absent"
                        : known == ReportedOutcome::mismatch                                          ? "mismatch"
                        : known == ReportedOutcome::fail                                              ? "fail"
                        : known == ReportedOutcome::ok || (!known && !has_ok && text == usual->first) ? "ok"
                                                                                                      : "info";
    example.meanings.emplace_back(text, meant);
  }
  return example;
}

const LogCell* LogRow::find(Role role) const {
  const LogCell* best = nullptr;
  for (const LogCell& cell : cells) {
    const NameMeaning& meaning = cell.column->meaning;
    if (meaning.role == role && (best == nullptr || meaning.rank < best->column->meaning.rank)) best = &cell;
  }
  if (best != nullptr) best->column->is_read = true;
  return best;
}

Value LogRow::value(Role role) const {
  const LogCell* cell = find(role);
  return cell == nullptr ? Value() : *cell->value;
}

std::string LogRow::text(Role role) const {
  const LogCell* cell = find(role);
  if (cell == nullptr || cell->value->is_nil()) return "";
  const std::string* meant = cell->column->mapped(*cell->value);
  return meant == nullptr ? name_of(*cell->value) : *meant;
}

LogFields::LogFields(const std::vector<Record>& records, const std::vector<FieldMapping>& mappings)
    : mappings_(mappings), stores_maps_(std::ranges::any_of(records, stores_a_map)) {
  for (const Record& record : records)
    flatten(record.fields, "", Side::top, rows_.emplace_back(LogRow{record.line, record.file}));
  restore_omitted_flags();
}

// Go's omitempty drops `false`. So a success flag that is never false is false where an operation of the same name
// lacks it.
void LogFields::restore_omitted_flags() {
  static const Value omitted(false);
  for (LogColumn* flag : columns()) {
    const ReportedOutcome if_false = flag->meaning.if_false;
    const bool is_swap = if_false == ReportedOutcome::not_swapped;
    if (!flag->meaning.is_flag || (!is_swap && if_false != ReportedOutcome::negative)) continue;
    if (flag->values.size() != 1 || !flag->values.contains("true")) continue;
    const auto has_flag = [&](const LogRow& row) { return std::ranges::count(row.cells, flag, &LogCell::column) > 0; };
    std::set<std::string> operations;
    for (const LogRow& row : rows_) {
      // A completion need not name its operation. A swap flag is safe there, because it applies only to a cas.
      if (has_flag(row) && (is_swap || !row.text(Role::op).empty())) operations.insert(row.text(Role::op));
    }
    for (LogRow& row : rows_) {
      if (has_flag(row) || !operations.contains(row.text(Role::op))) continue;
      row.cells.push_back({.column = flag, .value = &omitted});
      count_value(*flag, omitted);
    }
  }
}

// nullopt: the field is one value.
std::optional<Side> LogFields::side_of_nested(const Field& field, const Map& record) const {
  const Map& inner = *field.second.get_if<Map>();
  const std::optional<Side> side = side_within(field.first);
  const auto has = [&](Side in, Role role) { return field_of_role(inner, in, role) != nullptr; };
  if (plain_word(field.first) == "value") {
    // Porcupine's events: Value is the request if Kind is false, and the response if Kind is true.
    const Value* kind = field_of_role(record, Side::top, Role::type);
    if (kind != nullptr && kind->get_if<bool>() != nullptr) return *kind == Value(true) ? Side::output : Side::input;
    const bool names_op = field_of_role(record, Side::top, Role::op) == nullptr && has(Side::input, Role::op);
    return names_op || has(Side::input, Role::expected) ? std::optional(Side::input) : std::nullopt;
  }
  if (!side || stores_maps_) return std::nullopt;
  const bool is_known =
      std::ranges::any_of(inner, [&](const Field& one) { return meaning_of_name(one.first, *side).role.has_value(); });
  // If the operation is named within the request, the response is a structure too, whatever its fields are called.
  const bool is_structure = field_of_role(record, Side::top, Role::op) == nullptr;
  return is_known || is_structure ? side : std::nullopt;
}

void LogFields::flatten(const Map& fields, const std::string& prefix, Side side, LogRow& row) {
  for (const Field& field : fields) {
    const std::string path = prefix + field.first;
    const Map* inner = field.second.get_if<Map>();
    if (inner != nullptr && std::ranges::find(mappings_, path, &FieldMapping::path) == mappings_.end()) {
      const std::optional<Side> usual = prefix.empty() ? side_of_nested(field, fields) : std::nullopt;
      if (usual) {
        flatten(*inner, path + '.', *usual, row);
        continue;
      }
      if (std::ranges::any_of(mappings_, [&](const FieldMapping& one) { return one.path.starts_with(path + '.'); })) {
        flatten(*inner, path + '.', side_within(field.first).value_or(side), row);
        continue;
      }
    }
    LogColumn& of = column(path, field.first, side);
    count_value(of, field.second);
    row.cells.push_back({.column = &of, .value = &field.second});
  }
}

LogColumn& LogFields::column(const std::string& path, const std::string& name, Side side) {
  const auto [found, is_new] = columns_.try_emplace({path, side});
  LogColumn& column = found->second;
  if (!is_new) return column;
  column = {.path = path, .name = name, .side = side, .meaning = meaning_of_name(name, side)};
  std::optional<Role>& role = column.meaning.role;
  if (const auto mapping = std::ranges::find(mappings_, path, &FieldMapping::path); mapping != mappings_.end()) {
    column.mapping = &*mapping;
    if (role != mapping->role) column.meaning = meaning_of_role(mapping->role);
  } else if (role && *role < Role::outcome &&
             std::ranges::find(mappings_, *role, &FieldMapping::role) != mappings_.end()) {
    role.reset();
  }
  column.is_read = role && *role >= Role::outcome;
  return column;
}

std::vector<LogColumn*> LogFields::columns() {
  std::vector<LogColumn*> all;
  for (auto& [name, column] : columns_) all.push_back(&column);
  return all;
}

bool LogFields::has(Role role) const {
  return std::ranges::any_of(columns_, [&](const auto& one) { return one.second.meaning.role == role; });
}

std::string LogFields::names() const {
  constexpr std::size_t most = 20;
  std::set<std::string> paths;
  for (const auto& [name, column] : columns_) {
    if (paths.size() < most) paths.insert(printable(column.path.substr(0, longest_counted_value)));
  }
  return fmt::format("{}{}", fmt::join(paths, ", "), paths.size() == most ? ", ..." : "");
}

}  // namespace ordeal::checker
