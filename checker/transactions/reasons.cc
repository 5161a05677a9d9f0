#include "checker/transactions/reasons.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace ordeal::checker {
namespace {

using Entry = TransactionLog::Entry;

class Reason {
 public:
  Reason(const JudgedTransactions& judged, const CycleStep& step, const TransactionNames& names)
      : log_(judged.log), versions_(judged.versions), step_(step), names_(names) {}

  std::string say() const {
    switch (step_.why) {
      case Dependency::realtime:
        return fmt::format("{} completed before {} began", from(), to());
      case Dependency::process:
        return fmt::format("the same process executed {} before {}", from(), to());
      case Dependency::wr:
        return read_from();
      case Dependency::ww:
        return replaced();
      case Dependency::rw:
      case Dependency::meeting:
        return missed();
      case Dependency::seen:
        break;  // it takes a reader, too
    }
    return {};
  }

  std::string read_over(TransactionId reader) const {
    return first_pair([&](const Entry& a, const Entry& b) -> std::string {
      if (is_read(a.kind) || is_read(b.kind) ||
          !std::ranges::binary_search(versions_.readers(static_cast<Version>(b.word)), reader))
        return {};
      const std::string who = names_.transaction(reader);
      return fmt::format("{} read {}'s {} from {} and not {}'s {}", who, to(), value(b.word), object(a), from(),
                         value(a.word));
    });
  }

 private:
  std::string from() const { return names_.transaction(step_.from); }
  std::string to() const { return names_.transaction(step_.to); }
  std::string object(const Entry& entry) const { return names_.object(entry.object); }
  std::string value(std::uint64_t version) const {
    return names_.value(versions_.value(static_cast<Version>(version)));
  }
  const Versions::Object& place(const Entry& entry) const { return versions_.objects()[entry.object]; }
  bool is_last_ordered_or_later(const Entry& entry) const { return entry.word > place(entry).last_ordered(); }

  // Calls visit(entry of `from`, entry of `to`) for accesses to the same object, until one call returns a text.
  template <typename Visit>
  std::string first_pair(const Visit& visit) const {
    for (const Entry& a : log_.entries(step_.from)) {
      for (const Entry& b : log_.entries(step_.to)) {
        if (a.object != b.object || a.word == no_version || b.word == no_version) continue;
        if (std::string said = visit(a, b); !said.empty()) return said;
      }
    }
    return "of their reads and writes";
  }

  std::string read_from() const {
    return first_pair([&](const Entry& a, const Entry& b) -> std::string {
      const bool saw = a.kind == Access::Kind::append ? a.word <= b.word : a.word == b.word;
      if (is_read(a.kind) || !is_read(b.kind) || !saw) return {};
      return fmt::format("{} read {} from {}, which {} {}", to(), value(a.word), object(a), from(),
                         a.kind == Access::Kind::append ? "appended" : "wrote");
    });
  }

  std::string replaced() const {
    return first_pair([&](const Entry& a, const Entry& b) -> std::string {
      if (is_read(a.kind) || is_read(b.kind) || (a.kind == Access::Kind::append ? a.word >= b.word : !follows(a, b)))
        return {};
      if (a.kind == Access::Kind::write) {
        return fmt::format("{} replaced {}'s {} in {} with {}{}", to(), from(), value(a.word), object(a), value(b.word),
                           why_replaced(a, b));
      }
      if (is_last_ordered_or_later(a)) return {};
      const std::string reader = names_.transaction(last_reader(a));
      if (!is_last_ordered_or_later(b)) {
        return fmt::format("{} read {} with {}'s {} before {}'s {}", reader, object(a), from(), value(a.word), to(),
                           value(b.word));
      }
      return fmt::format("{} read {} with {}'s {}, but without {}'s {}", reader, object(a), from(), value(a.word), to(),
                         value(b.word));
    });
  }

  std::string missed() const {
    return first_pair([&](const Entry& a, const Entry& b) -> std::string {
      if (!is_read(a.kind) || is_read(b.kind)) return {};
      if (b.kind == Access::Kind::append) {
        if (a.word >= b.word) return {};
        return fmt::format("{} read {} without {}, which {} appended", from(), object(a), value(b.word), to());
      }
      if (a.word == b.word || !follows(a, b)) return {};
      const std::string seen = a.word == place(a).first ? "nil" : value(a.word);
      return fmt::format("{} read {} from {}, which {} replaced with {}{}", from(), seen, object(a), to(),
                         value(b.word), why_replaced(a, b));
    });
  }

  // A transaction that read the longest list, which shows the order of its elements.
  TransactionId last_reader(const Entry& entry) const {
    for (Version version = place(entry).last_ordered(); version > place(entry).first; --version) {
      if (!versions_.readers(version).empty()) return versions_.readers(version)[0];
    }
    return step_.to;
  }

  // Whether it can be shown that b's version of a register came after a's.
  bool follows(const Entry& a, const Entry& b) const {
    return a.word == place(a).initial || read_it_itself(a, b) || in_time(a, b).has_value();
  }
  bool read_it_itself(const Entry& a, const Entry& b) const {
    const auto entries = log_.entries(step_.to);
    return std::any_of(entries.begin(), entries.end(), [&](const Entry& entry) {
      return entry.object == b.object && is_read(entry.kind) && entry.external && entry.word == a.word;
    });
  }

  std::string why_replaced(const Entry& a, const Entry& b) const {
    if (a.word == place(a).initial)
      return a.word == place(a).first ? "" : fmt::format(" (the replaced value is the initial value)");
    if (read_it_itself(a, b)) return " after reading it";
    const auto shown = in_time(a, b);
    if (!shown) return "";
    const auto [left, found] = *shown;
    const auto did = [&](TransactionId id, const Entry& entry, const char* wrote, const char* read) {
      return versions_.writer(static_cast<Version>(entry.word)) == id ? wrote : read;
    };
    return fmt::format(" later: {}, which {} {}, completed before {}, which {} {}, began", names_.transaction(left),
                       did(left, a, "wrote", "read"), value(a.word), names_.transaction(found),
                       did(found, b, "wrote", "read"), value(b.word));
  }

  // Two transactions that prove the order by time: the first left a's version and returned before the second, which
  // found b's, was called.
  std::optional<std::pair<TransactionId, TransactionId>> in_time(const Entry& a, const Entry& b) const {
    std::optional<TransactionId> left, found;
    for_each_toucher(a, [&](TransactionId id, bool, bool leaves) {
      if (leaves && log_.returned(id) != TransactionTimes::never &&
          (!left || log_.returned(id) < log_.returned(*left))) {
        left = id;
      }
    });
    for_each_toucher(b, [&](TransactionId id, bool finds, bool) {
      if (finds && (!found || log_.called(id) > log_.called(*found))) found = id;
    });
    if (!left || !found || log_.returned(*left) >= log_.called(*found)) return std::nullopt;
    return std::pair(*left, *found);
  }

  // Calls visit(who, is_first, is_last) for those that accessed the version: whether it was the first that they saw of
  // the object, and whether it was the last.
  template <typename Visit>
  void for_each_toucher(const Entry& entry, const Visit& visit) const {
    const auto version = static_cast<Version>(entry.word);
    // Whether it also did the opposite (read or wrote) to the object.
    const auto other = [&](TransactionId id, bool writes) {
      const auto entries = log_.entries(id);
      return std::any_of(entries.begin(), entries.end(), [&](const Entry& one) {
        return one.object == entry.object && one.external && is_read(one.kind) != writes && one.word != version;
      });
    };
    if (const TransactionId writer = versions_.writer(version); writer != nobody)
      visit(writer, !other(writer, false), true);
    for (const TransactionId reader : versions_.readers(version)) visit(reader, true, !other(reader, true));
  }

  const TransactionLog& log_;
  const Versions& versions_;
  const CycleStep& step_;
  const TransactionNames& names_;
};

}  // namespace

std::string reason_for(const JudgedTransactions& judged, const CycleStep& step, const TransactionNames& names) {
  return Reason(judged, step, names).say();
}

std::string reason_for(const JudgedTransactions& judged, const CycleStep& step, const std::vector<CycleStep>& sight,
                       const TransactionNames& names) {
  std::string text = Reason(judged, step, names).read_over(sight.back().to);
  text += fmt::format(", although it had observed {}", names.transaction(step.from));
  for (const CycleStep& one : sight) text += (&one == &sight.front() ? ": " : "; ") + reason_for(judged, one, names);
  return text;
}

}  // namespace ordeal::checker
