#include "harness/report/html/group_table.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <span>

#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

// "n1 → n3 (4.2 s) → n1 (9.0 s)"
class ValueOverTime {
 public:
  void add(const std::string& value, std::chrono::nanoseconds time) {
    if (value.empty() || std::exchange(last_, value) == value) return;
    parts_.push_back(parts_.empty() ? value : fmt::format("{} ({})", value, duration_text(time)));
  }

  std::string text() const {
    constexpr std::size_t most = 8;
    return fmt::format("{}{}", parts_.size() > most ? "… → " : "",
                       fmt::join(std::span(parts_).last(std::min(most, parts_.size())), " → "));
  }

 private:
  std::string last_;
  std::vector<std::string> parts_;
};

std::string group_keys_text(const checker::GroupKeys& keys) {
  if (keys.slots > 0) return fmt::format("slot {} of {}", keys.slot, keys.slots);
  return keys.from ? fmt::format(R"("{}" up to {})", *keys.from, keys.to.empty() ? "the end" : '"' + keys.to + '"')
                   : "";
}

}  // namespace

ReportTable topology_table(const std::vector<GroupChange>& changes) {
  struct Row {
    checker::Group last;
    ValueOverTime members, leaders, keys;
  };
  std::map<std::tuple<bool, bool, std::string>, Row> rows;  // the group under test, the roles, then the rest
  for (const auto& [time, group] : changes) {
    if (group.members.empty()) continue;
    Row& row = rows[{!group.is_under_test, !group.is_role, group.name}];
    row.last = group;
    row.members.add(fmt::to_string(fmt::join(group.members, ", ")), time);
    row.leaders.add(group.leader, time);
    row.keys.add(group_keys_text(group.keys), time);
  }
  ReportTable table{.caption = "Elsewhere in this report, “the leader” is that of the group under test",
                    .columns = {{"name"}, {"kind"}, {"members"}, {"needs"}, {"keys"}, {"leaders"}},
                    .rest_in = "history.jsonl"};
  for (const auto& [order, row] : rows) {
    const checker::Group& group = row.last;
    std::vector<std::string> needs = group.needs;
    if (!group.is_role || !row.leaders.text().empty())
      needs.insert(needs.begin(), fmt::format("{} of {}", group.quorum, group.members.size()));
    table.add({group.name,
               fmt::format("{}{}{}", group.is_role ? "role" : "group", group.serves_clients ? ", serves clients" : "",
                           group.is_under_test ? ", under test" : ""),
               row.members.text(), fmt::to_string(fmt::join(needs, ", ")), row.keys.text(), row.leaders.text()});
  }
  return table;
}

}  // namespace ordeal::harness
