#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "checker/raft/raft_event.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

void describe_line_rule(Keys& keys, RaftLineRule& rule) {
  using checker::raft_event_formats, checker::RaftEventFormat;
  std::vector<std::string_view> events(raft_event_formats.size());
  std::ranges::transform(raft_event_formats, events.begin(), &RaftEventFormat::name);
  keys.add("event", rule.event, a_word("event", events), "Event that a matching line reports", {.required = true});
  if (keys.add("matches", rule.pattern, a_pattern(), "Regular expression whose named groups are the event's fields",
               {.required = true})) {
    const auto groups = RE2(rule.pattern).NamedCapturingGroups();
    const std::vector<std::string_view> fields{"term",        "index", "count", "last_index", "last_term",
                                               "leader_term", "for",   "by",    "voters",     "old_voters",
                                               "id",          "hash",  "group"};
    for (const auto& [group, number] : groups) {
      keys.reject_key_if(std::ranges::count(fields, group) == 0,
                         fmt::format("no event has the field {}; {}", group, suggestion(group, fields)));
    }
    for (const std::string_view field :
         std::ranges::find(raft_event_formats, rule.event, &RaftEventFormat::name)->required) {
      keys.reject_key_if(!field.empty() && !groups.contains(std::string(field)),
                         fmt::format("the event {} needs the group (?P<{}>...)", rule.event, field));
    }
  }
  keys.add("synced", rule.synced, a_boolean(), "Whether the server logs the line only after it has synced the change");
}

}  // namespace

void describe_raft_events(Keys& keys, RaftEventsSpec& events) {
  keys.add("log", events.log, a_word("log", {"stdout", "stderr"}), "Output that has the events");
  keys.add("lines", events.lines,
           a_list(a_section<RaftLineRule>(describe_line_rule), "[{event: leader, matches: ...}]"),
           "Rules that turn other log lines into events; the first match counts");
}

}  // namespace ordeal::harness
