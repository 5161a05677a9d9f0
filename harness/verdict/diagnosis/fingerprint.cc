#include "harness/verdict/diagnosis/fingerprint.h"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <string_view>
#include <utility>

#include "checker/formats/text/characters.h"
#include "checker/pipeline/check_kind.h"
#include "harness/record/events/crash_report.h"
#include "harness/record/logs/crash_signature.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {
namespace {

using checker::check_kind;
using checker::CheckKind;
using checker::Event;
using checker::EventType;
using checker::Finding;
using checker::Value;
using checker::Verdict;
using checker::Witness;
using std::chrono::nanoseconds;

// A fault that was healed within this time before a failure may still be its cause.
constexpr nanoseconds just_over = std::chrono::seconds(2);
constexpr std::size_t longest_anomaly = 200;

// "0x7f3a", "55d2cf01a2b0": an address or a hash, whose letters are digits, too.
std::size_t length_of_hexadecimal(std::string_view text) {
  constexpr std::string_view digits = "0123456789abcdefABCDEF";
  const bool marked = text.starts_with("0x");
  const std::size_t end = std::min(text.find_first_not_of(digits, marked ? 2 : 0), text.size());
  const bool has_number = std::ranges::any_of(text.substr(0, end), checker::is_digit);
  const bool ends = end == text.size() || std::isalnum(static_cast<unsigned char>(text[end])) == 0;
  return marked || (has_number && ends && end >= 6) ? end : 0;
}

// "cannot read /tmp/store/0137/nodes/n1/data/wal" becomes "cannot read n1/data/wal".
std::string without_run_folder(std::string text) {
  constexpr std::string_view nodes = "/nodes/", before_a_path = " \t\"'`=:([";
  for (std::size_t end = text.find(nodes); end != std::string::npos; end = text.find(nodes, end)) {
    const auto begins_path = [&](std::size_t at) {
      return text[at] == '/' && (at == 0 || before_a_path.find(text[at - 1]) != std::string_view::npos);
    };
    std::size_t begin = end;
    while (begin > 0 && !begins_path(begin)) --begin;
    if (!begins_path(begin)) break;
    text.erase(begin, end + nodes.size() - begin);
    end = begin;
  }
  return text;
}

// "2026-12-18T05:57:09Z n3 assertion `index <= 41' failed" becomes "t-z-n-assertion-index-failed".
std::string stable_words(const std::string& line, bool keeps_digits) {
  std::string text = without_run_folder(line);
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool begins = at == 0 || std::isalnum(static_cast<unsigned char>(text[at - 1])) == 0;
    const std::size_t length = begins ? length_of_hexadecimal(std::string_view(text).substr(at)) : 0;
    std::fill_n(text.begin() + static_cast<std::ptrdiff_t>(at), length, '0');
  }
  std::string words;
  for (const char c : text) {
    const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (keeps_digits && checker::is_digit(c));
    if (letter) {
      words += static_cast<char>(c | 0x20);
    } else if (!words.empty() && words.back() != '-') {
      words += '-';
    }
  }
  words = words.substr(0, longest_anomaly);
  while (words.ends_with('-')) words.pop_back();
  return words;
}

// The value that an operation of a register must have found; nullptr: it found none.
const Value* found_by(const Event& call, const Event& completion) {
  if (call.f == "read") return &completion.value;
  const checker::List* pair = call.f == "cas" ? call.value.get_if<checker::List>() : nullptr;
  return pair != nullptr && pair->size() == 2 ? &(*pair)[0] : nullptr;
}

bool writes(const Event& call, const Value& value) {
  if (call.type != EventType::invoke) return false;
  const checker::List* pair = call.f == "cas" ? call.value.get_if<checker::List>() : nullptr;
  return pair != nullptr && pair->size() == 2 ? (*pair)[1] == value : call.value == value;
}

// Whether the list lacks an element whose append had completed before the read began.
bool misses_append(const Witness& witness, const checker::List& list) {
  return std::ranges::any_of(witness.operations, [&](const Event& event) {
    return event.f == "append" && event.type == EventType::ok && event.index < witness.call.index &&
           std::ranges::count(list, event.value) == 0;
  });
}

// For a register: had the value that the operation found been there before, or never? Nil had been there at the start.
std::string shape_of(const Witness& witness) {
  const Value* found = found_by(witness.call, witness.completion);
  if (found == nullptr) return witness.call.f;
  if (found->is_nil()) return stale_read_anomaly;
  if (const auto* list = found->get_if<checker::List>(); list != nullptr && misses_append(witness, *list))
    return stale_read_anomaly;
  const bool written =
      std::ranges::any_of(witness.operations, [&](const Event& event) { return writes(event, *found); });
  return written ? stale_read_anomaly : unknown_value_anomaly;
}

}  // namespace

Violation violation_in(const Finding& finding, const std::string& anomaly) {
  const CheckKind kind = check_kind(finding.check);
  // The message of an assertion is its identifier, so its numbers do not vary.
  Violation violation{.check = finding.check,
                      .verdict = finding.verdict,
                      .anomaly = stable_words(anomaly, /*keeps_digits=*/kind == CheckKind::assertions),
                      .evidence = finding};
  if (finding.witness) violation.time = finding.witness->completion.time;
  if (finding.witness && finding.witness->key) violation.keys = {*finding.witness->key};
  if (!anomaly.empty()) return violation;
  if (finding.witness) {
    violation.anomaly = shape_of(*finding.witness);
  } else if (kind == CheckKind::liveness) {
    violation.anomaly = "no-recovery";
  } else if ((kind == CheckKind::read_back || kind == CheckKind::final_write) && finding.verdict == Verdict::invalid) {
    violation.anomaly = lost_write_anomaly;
  }
  return violation;
}

Violation further_violation(const Finding& finding, const checker::NamedViolation& named) {
  Violation violation = violation_in({finding.check, finding.verdict, named.sentence}, named.anomaly);
  violation.interval = named.interval.value_or(checker::Interval());
  if (named.interval) violation.time = named.interval->to;
  if (!named.interval && finding.witness) violation.time = finding.witness->completion.time;
  return violation;
}

// The last line of a node that exits with an error is likely its message, even if it has no telltale word.
std::string crash_anomaly(const NodeExit& crash) {
  const bool has_message = crash_report(crash).cause.empty() && !crash.last_lines.empty() && crash.status.code() != 0;
  const std::string signature = crash_signature(crash);
  const std::string message = has_message && signature == "exit" ? line_signature(crash.last_lines.back()) : "";
  return (message.empty() ? signature : message).substr(0, longest_anomaly);
}

// Of several faults the one that began last is the likeliest cause. Chance decides which of several similar kinds
// triggers a bug, so only their area counts.
std::string_view fault_class_at(nanoseconds moment, const std::vector<FaultSpan>& faults) {
  const FaultSpan* last = nullptr;
  for (const FaultSpan& span : faults) {
    const bool on = span.injected <= moment && (!span.healed || *span.healed + just_over >= moment);
    if (on && span.effect && (last == nullptr || span.injected >= last->injected)) last = &span;
  }
  return last == nullptr ? "no-fault" : nemesis::area_of(last->kind);
}

}  // namespace ordeal::harness
