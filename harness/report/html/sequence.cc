#include "harness/report/html/sequence.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "harness/record/events/crash_report.h"
#include "harness/record/events/operations.h"
#include "harness/record/results/witness_text.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

class SequenceBuilder {
 public:
  SequenceBuilder(const HistoryDigest& history, const FailureWindow& window, const RunSamples& samples)
      : history_(history), window_(window), samples_(samples), end_(window.moments.back().time) {}

  Sequence build(const Results& results) && {
    add_faults();
    add_roles();
    for (const NodeExit& exit : results.exits) {
      if (!exit.expected)
        add({exit.time, Kind::note, exit.node + " exits unexpectedly: " + crash_text(exit), "", true});
    }
    add_operations();
    for (const FailureMoment& moment : window_.moments) {
      if (!moment.text.empty()) add({moment.time, Kind::note, moment.text, "", true});
    }
    std::ranges::stable_sort(events_, {}, &SequenceRow::time);
    merge_role_changes();
    omit_distant_events();
    choose_nodes();
    nanoseconds previous = window_.from;
    for (auto event = events_.begin(); event != events_.end(); previous = (event++)->time) {
      const auto first = event;
      while (event != events_.end() && event->kind == Kind::omitted) ++event;
      if (event == events_.end()) break;
      SequenceRow gap = event->time <= end_ ? traffic(previous, event->time) : SequenceRow();
      if (event != first) {
        gap.kind = Kind::omitted;
        gap.text = counted(static_cast<std::uint64_t>(event - first), "event") + " not shown" +
                   (gap.links.empty() ? "" : " in " + gap.text);
      }
      if (!gap.text.empty()) out_.rows.push_back(std::move(gap));
      out_.rows.push_back(*event);
    }
    return std::move(out_);
  }

 private:
  using Kind = SequenceRow::Kind;

  void add(SequenceRow row) {
    // A poll may find the new leader only after clients have met it.
    const bool is_new_leader = row.kind == Kind::roles && !row.text.empty();
    if (row.time >= window_.from && row.time <= (is_new_leader ? window_.to : end_)) events_.push_back(std::move(row));
  }

  void add_faults() {
    for (const FaultSpan& fault : history_.faults()) {
      if (!fault.effect || fault.healed.value_or(end_) < window_.from) continue;
      const std::string name = fault.fault + (fault.struck.empty() ? "" : " (" + fault.struck + ")");
      const std::string since = fault.injected < window_.from ? ", since " + window_time_text(fault.injected) : "";
      // The note of a membership fault lists the members after each of its changes. A step makes only one.
      constexpr std::string_view healing = "; after healing";
      const std::string members = fault.kind == "membership" && !fault.note.empty() ? ": " + fault.note : "";
      const std::size_t split = members.find(healing);
      add({std::max(fault.injected, window_.from), Kind::fault, "fault: " + name + since + members.substr(0, split)});
      const std::string restored = split == members.npos ? "" : members.substr(split + healing.size());
      if (fault.healed && fault.fault != "membership") add({*fault.healed, Kind::fault, "healed: " + name + restored});
    }
  }

  void add_roles() {
    for (const RoleSpan& span : history_.roles().spans()) {
      if (span.is_down()) continue;  // the fault or the crash has a row
      const std::string term = span.term == 0 ? "" : fmt::format(" in term {}", span.term);
      add({span.first, Kind::roles, span.leads() ? span.node + " reports that it is leader" + term : "", span.node});
    }
    for (const Leadership& leader : history_.leaders()) {
      if (leader.inferred && leader.until.value_or(end_) >= window_.from)
        add({std::max(leader.since, window_.from), Kind::note, leader.node + " is inferred to be leader"});
    }
  }

  void add_operations() {
    for (const PairedOperation& operation : paired_operations(window_.operations)) {
      const std::string call = process_text(operation.first().process) + ": " + elided(call_text(operation), 80);
      if (operation.call != nullptr) add({operation.call->time, Kind::request, call, operation.call->node});
      if (operation.completion == nullptr) continue;
      const bool bad = is_impossible(operation, *window_.witness);
      add({operation.completion->time, operation.outcome() == checker::EventType::info ? Kind::note : Kind::response,
           call + " → " + elided(answer_text(operation, *window_.witness), 80) + (bad ? " ✗ impossible" : ""),
           operation.node(), bad});
    }
  }

  // All nodes are polled together, so what one poll finds shares a row.
  void merge_role_changes() {
    std::vector<SequenceRow> merged;
    std::set<std::string> changed;
    for (SequenceRow& row : events_) {
      const bool joins = row.kind == Kind::roles && !merged.empty() && merged.back().kind == Kind::roles &&
                         row.time - merged.back().time < std::chrono::milliseconds(20) && !changed.contains(row.node);
      if (!joins) changed.clear();
      changed.insert(row.node);
      if (joins) {
        row.text = merged.back().text + (row.text.empty() || merged.back().text.empty() ? "" : "; ") + row.text;
        merged.pop_back();
      }
      merged.push_back(std::move(row));
    }
    events_ = std::move(merged);
  }

  void omit_distant_events() {
    constexpr std::size_t most_events = 24;
    std::vector<SequenceRow*> optional;
    for (SequenceRow& row : events_) {
      if (window_.distance(row.time).count() > 0) optional.push_back(&row);
    }
    // Candidates change their terms all the time; faults and leaders explain more.
    std::ranges::stable_sort(optional, {}, [&](const SequenceRow* row) {
      return window_.distance(row->time) * (row->text.empty() ? 10 : 1);
    });
    for (std::size_t at = most_events; at < optional.size(); ++at) optional[at]->kind = Kind::omitted;
  }

  void choose_nodes() {
    constexpr std::size_t most_lanes = 12;
    std::set<std::string> nodes;
    const auto choose = [&](const std::string& node) {
      if (!node.empty() && nodes.size() < most_lanes) nodes.insert(node);
    };
    for (const checker::Event& event : window_.operations) choose(event.node);
    for (const std::string& node : history_.nodes()) choose(node);
    for (const RoleSpan& span : history_.roles().spans()) choose(span.node);
    out_.nodes.assign(nodes.begin(), nodes.end());
    std::ranges::stable_sort(out_.nodes, {}, [](const std::string& node) { return node.size(); });  // n9 before n10
  }

  // Without a text if there is nothing to show.
  SequenceRow traffic(nanoseconds from, nanoseconds to) {
    constexpr std::size_t most_named_links = 4;
    bool delays = false;
    nanoseconds until = to;
    for (const FaultSpan& fault : history_.faults()) {
      if (fault.injected == to) until = std::min(until, fault.began);  // what it dropped belongs below its row
      delays = delays || (fault.kind == "packets" && fault.began < to && fault.healed.value_or(to) > from);
    }
    SequenceRow row{.time = from, .kind = Kind::traffic};
    std::uint64_t total = 0, lost = 0, late = 0;
    std::vector<std::string> losses;
    bool sampled = false;
    for (std::size_t link = 0, count = out_.nodes.size(); link < count * count; ++link) {
      const std::string &sender = out_.nodes[link / count], &receiver = out_.nodes[link % count];
      const auto sent = samples_.increase(sent_column(sender, receiver), from, until);
      const auto delivered = samples_.increase(delivered_column(sender, receiver), from, until);
      if (!sent || !delivered) continue;
      sampled = true;
      const std::uint64_t all = std::max(*sent, *delivered), dropped = all - *delivered;
      total += all;
      lost += dropped;
      late += all - *sent;
      if (all > 0) row.links.push_back({link / count, link % count, all, dropped});
      if (dropped > 0) losses.push_back(fmt::format("{}→{}\u00a0{}/{}", sender, receiver, dropped, all));
    }
    out_.has_traffic = out_.has_traffic || sampled;
    // Short intervals are worth their space only if something was lost.
    if (lost + late == 0 && to - from < std::chrono::milliseconds(sampled ? 100 : 1000)) return {.time = from};
    if (losses.size() > most_named_links) losses = {fmt::format("{} on {} links", grouped(lost), losses.size())};
    row.text = duration_text(to - from) + (sampled ? ": " + counted(total, "packet") : " pass");
    if (!losses.empty())
      row.text += fmt::format("; dropped{}: {}", delays ? " or delayed" : "", fmt::join(losses, ", "));
    if (delays && late > 0) row.text += "; delivered late: " + grouped(late);
    return row;
  }

  const HistoryDigest& history_;
  const FailureWindow& window_;
  const RunSamples& samples_;
  const nanoseconds end_;
  std::vector<SequenceRow> events_;
  Sequence out_;
};

}  // namespace

Sequence sequence_of(const Results& results, const HistoryDigest& history, const FailureWindow& window,
                     const RunSamples& samples) {
  return window.moments.empty() ? Sequence() : SequenceBuilder(history, window, samples).build(results);
}

}  // namespace ordeal::harness
