#include "harness/config/schedule_file.h"

#include <fmt/format.h>

#include <boost/json.hpp>
#include <concepts>
#include <functional>
#include <set>

#include "harness/config/config_error.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;

using nemesis::About;

// One line of the file with its place, and the fields that have been read from it.
class Line {
 public:
  Line(std::string_view text, std::string place) : place_(std::move(place)) {
    boost::system::error_code error;
    const json::value value = json::parse(text, error);
    if (error)
      throw ConfigError(fmt::format("{}: invalid JSON: {}; expected one object per line", place_, error.message()));
    if (!value.is_object()) refuse("invalid entry", "expected an object, such as {\"id\":1,...}");
    object_ = value.as_object();
  }

  [[noreturn]] void refuse(std::string_view field, std::string_view what) const {
    throw ConfigError(fmt::format("{}: {}: {}", place_, field, what));
  }

  const json::value& field(std::string_view name) const {
    const json::value* value = object_.if_contains(name);
    if (value == nullptr) refuse(name, "missing required field; use a schedule.jsonl written by `ordeal run`");
    known_.emplace(name);
    return *value;
  }

  bool has(std::string_view name) const { return object_.contains(name); }

  std::uint64_t number(std::string_view name) const {
    const json::value& value = field(name);
    boost::system::error_code error;
    const auto number = value.to_number<std::uint64_t>(error);
    if (error || value.is_double() || number > std::uint64_t{1} << 62) {
      refuse(name, "expected a non-negative integer");
    }
    return number;
  }

  std::chrono::nanoseconds time(std::string_view name) const {
    return std::chrono::nanoseconds(static_cast<std::int64_t>(number(name)));
  }

  std::string text(std::string_view name) const { return text(name, field(name)); }
  std::string text(std::string_view name, const json::value& value) const {
    if (!value.is_string()) refuse(name, "expected a string");
    return {value.as_string().data(), value.as_string().size()};
  }

  // The items of a list.
  std::vector<Line> objects(std::string_view name) const {
    const json::value& value = field(name);
    if (!value.is_array()) refuse(name, "expected a list of objects");
    std::vector<Line> items;
    for (const json::value& item : value.as_array()) {
      items.emplace_back(json::serialize(item), fmt::format("{}: {}", place_, name));
    }
    return items;
  }

  Line object(std::string_view name) const {
    return {json::serialize(field(name)), fmt::format("{}: {}", place_, name)};
  }

  // Refuses the first field that has not been read.
  void refuse_others() const {
    for (const json::key_value_pair& field : object_) {
      const std::string_view name(field.key().data(), field.key().size());
      if (!known_.contains(name)) refuse(name, "unknown field; remove it");
    }
  }

 private:
  std::string place_;
  json::object object_;
  mutable std::set<std::string, std::less<>> known_;
};

// Also refuses numbers beyond what a run can last and a clock can show.
std::int64_t whole_number_in(const Line& line, const About& about, const json::value& value) {
  constexpr std::int64_t most = std::int64_t{1} << 60;
  boost::system::error_code error;
  const auto number = value.to_number<std::int64_t>(error);
  if (error || value.is_double() || number > most || number < -most || (number < 0 && !about.negative)) {
    line.refuse(about.in_schedule, about.negative ? "expected an integer number of nanoseconds between -2^60 and 2^60"
                                                  : "expected a non-negative integer");
  }
  return number;
}

template <nemesis::HasWords T>
void read_field(const Line& line, const About& about, T& value) {
  const auto named = nemesis::value_named<T>(line.text(about.in_schedule));
  if (!named) {
    line.refuse(about.in_schedule, fmt::format("unknown {}; see `ordeal list faults`", about.noun));
  }
  value = *named;
}

// A schedule stores the old name of `random`.
void read_field(const Line& line, const About& about, nemesis::Torn& value) {
  value = nemesis::Torn::draw;
  if (line.text(about.in_schedule) != "draw") read_field<nemesis::Torn>(line, about, value);
}

void read_field(const Line& line, const About& about, nemesis::Selector& value) {
  const json::array* nodes = line.field(about.in_schedule).if_array();
  if (nodes == nullptr) {
    read_field(line, about, value.target);
    return;
  }
  value.target = nemesis::NodeChoice::named;
  for (const json::value& node : *nodes) value.named.insert(line.text(about.in_schedule, node));
}

void read_field(const Line& line, const About& about, std::string& value) {
  value = line.text(about.in_schedule);
  if (!nemesis::is_program_name(value)) line.refuse(about.in_schedule, "invalid name; use letters and digits");
}

void read_field(const Line& line, const About& about, bool& value) {
  const json::value& found = line.field(about.in_schedule);
  if (!found.is_bool()) line.refuse(about.in_schedule, "expected true or false");
  value = found.as_bool();
}

template <std::integral T>
void read_field(const Line& line, const About& about, T& value) {
  const std::int64_t number = whole_number_in(line, about, line.field(about.in_schedule));
  if (number < about.least || number > about.most) {
    line.refuse(about.in_schedule, fmt::format("out of range; use a value from {} to {}", about.least, about.most));
  }
  value = static_cast<T>(number);
}

void read_field(const Line& line, const About& about, std::chrono::nanoseconds& value) {
  value = std::chrono::nanoseconds(whole_number_in(line, about, line.field(about.in_schedule)));
  if (value.count() == 0 && about.least > 1)
    line.refuse(about.in_schedule, "expected a positive number of nanoseconds");
}

void read_field(const Line& line, const About& about, nemesis::DurationRange& value) {
  const json::array* ends = line.field(about.in_schedule).if_array();
  if (ends == nullptr || ends->size() != 2) {
    line.refuse(about.in_schedule, "expected a range [min,max] in nanoseconds");
  }
  value.least = std::chrono::nanoseconds(whole_number_in(line, about, ends->at(0)));
  value.most = std::chrono::nanoseconds(whole_number_in(line, about, ends->at(1)));
  if (value.least > value.most || value.least.count() == 0) {
    line.refuse(about.in_schedule, "invalid range; expected [min,max] with 0 < min <= max");
  }
}

template <typename One>
struct Fields : nemesis::PassOver {
  const Line& line;
  One& fault;

  void choice(const About& about, auto, auto one) { read(about, std::invoke(one, fault)); }
  void drawn(const About& about, auto, auto amount) { read(about, std::invoke(amount, fault)); }
  void same(const About& about, auto, auto copy) {
    if (!about.often_unsaid || line.has(about.in_schedule)) read(about, std::invoke(copy, fault));
  }

 private:
  template <typename T>
  void read(const About& about, std::optional<T>& value) {
    if (line.has(about.in_schedule)) read(about, value.emplace());
  }
  void read(const About& about, auto& value) { read_field(line, about, value); }
};

template <typename One>
nemesis::Fault read_one(const Line& line) {
  One fault;
  Fields<One> fields{{}, line, fault};
  One::Spec::describe(fields);
  if constexpr (requires { fault.mistake(); }) {
    if (const auto mistake = fault.mistake()) line.refuse(mistake->setting, mistake->what);
  }
  return fault;
}

nemesis::Fault fault_of(const Line& line) {
  const std::string kind = line.text("f");
  std::optional<nemesis::Fault> fault;
  nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (Spec::Fault::name == kind) fault = read_one<typename Spec::Fault>(line);
  });
  if (!fault) line.refuse("f", "unknown fault; see `ordeal list faults`");
  return *fault;
}

nemesis::Event event_of(const Line& line) {
  nemesis::Event event;
  read_field(line, {.name = "event"}, event.kind);
  event.count = static_cast<std::int64_t>(line.number("count"));
  if (event.count == 0) line.refuse("count", "must be at least 1");
  event.text = line.text("text");
  const std::string at = line.text("at");
  event.at = nemesis::value_named<nemesis::Place>(at).value_or(nemesis::Place::named);
  if (event.at == nemesis::Place::named) event.node = at;
  line.refuse_others();
  return event;
}

std::optional<nemesis::Trigger> trigger_of(const Line& line) {
  if (!line.has("when")) return std::nullopt;
  nemesis::Trigger trigger{.hold = line.time("hold"), .within = line.time("within")};
  for (const Line& event : line.objects("when")) trigger.events.push_back(event_of(event));
  if (trigger.events.empty()) line.refuse("when", "must not be empty; add an event, or remove when, hold and within");
  return trigger;
}

nemesis::Grudge rows_of(const Line& strikes, std::string_view name) {
  const json::object* rows = strikes.field(name).if_object();
  if (rows == nullptr) strikes.refuse(name, "expected an object, such as {\"n1\":[\"n2\"]}");
  nemesis::Grudge grudge;
  for (const json::key_value_pair& row : *rows) {
    const json::array* senders = row.value().if_array();
    if (senders == nullptr) strikes.refuse(name, "expected lists of nodes, such as {\"n1\":[\"n2\"]}");
    for (const json::value& sender : *senders) grudge[std::string(row.key())].insert(strikes.text(name, sender));
  }
  return grudge;
}

// For a fault of a run that is replayed: what exactly it strikes.
std::optional<nemesis::Aim> aim_of(const Line& line, std::uint64_t draw) {
  if (!line.has("strikes")) return std::nullopt;
  const Line strikes = line.object("strikes");
  nemesis::Aim aim{.draw = draw};
  if (strikes.has("grudge")) {
    aim.grudge = rows_of(strikes, "grudge");
  } else if (strikes.has("links")) {
    aim.links = rows_of(strikes, "links");
  } else {
    const json::array* nodes = strikes.field("nodes").if_array();
    if (nodes == nullptr) strikes.refuse("nodes", "expected a list of nodes, such as [\"n1\"]");
    for (const json::value& node : *nodes) aim.nodes.insert(strikes.text("nodes", node));
  }
  strikes.refuse_others();
  if (aim.empty()) line.refuse("strikes", "contains no nodes or links; remove it");
  return aim;
}

nemesis::ScheduledFault scheduled_fault(const Line& line) {
  nemesis::ScheduledFault fault{.id = line.number("id"),
                                .at = line.time("at"),
                                .lasting = line.time("lasting"),
                                .fault = fault_of(line),
                                .draw = line.number("draw"),
                                .when = trigger_of(line)};
  fault.aim = aim_of(line, fault.draw);
  line.refuse_others();
  return fault;
}

}  // namespace

nemesis::Schedule schedule_from_json_lines(std::string_view text, const std::string& file) {
  nemesis::Schedule schedule;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const Line line(text.substr(0, end), fmt::format("{}:{}", file, number));
    text.remove_prefix(std::min(end + 1, text.size()));
    const nemesis::ScheduledFault fault = scheduled_fault(line);
    if (fault.id != number)
      line.refuse("id", fmt::format("unexpected ID {}; faults must be numbered 1, 2, 3, ...", fault.id));
    if (!schedule.empty() && fault.at < schedule.back().at) {
      line.refuse("at", "earlier than the previous fault; sort the faults by time");
    }
    schedule.push_back(fault);
  }
  return schedule;
}

}  // namespace ordeal::harness
