#include "checker/transactions/story.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "checker/transactions/reasons.h"

namespace ordeal::checker {
namespace {

class Teller {
 public:
  Teller(const JudgedTransactions& judged, const TransactionEvents& events) : judged_(judged), events_(events) {}

  Story tell(Anomaly anomaly) && {
    story_.text = text_of(anomaly);
    return std::move(story_);
  }

 private:
  std::string text_of(Anomaly anomaly) {
    for (const Cycle& cycle : judged_.judgement.cycles) {
      if (cycle.anomaly == anomaly) return text_of(cycle);
    }
    for (const Oddity& oddity : judged_.judgement.oddities) {
      if (oddity.anomaly == anomaly) return text_of(oddity);
    }
    for (const Impossible& impossible : judged_.judgement.impossible) {
      if (impossible.anomaly == anomaly) return text_of(impossible);
    }
    return {};
  }

  std::string name(TransactionId id) {
    if (id == nobody) return "an unknown transaction";
    if (!judged_.log.was_recorded(id)) return "an unrecorded transaction";
    const auto found = std::find(story_.transactions.begin(), story_.transactions.end(), id);
    const auto number = found - story_.transactions.begin();
    if (found == story_.transactions.end()) story_.transactions.push_back(id);
    return fmt::format("T{}", number + 1);
  }
  // A bare number would read like a value: "read 1 from 0".
  std::string object(ObjectId id) const {
    const std::string key = events_.name(id);
    return key.find_first_not_of("0123456789") == std::string::npos ? "key " + key : key;
  }

  std::string text_of(const Cycle& cycle) {
    const TransactionNames names{.transaction = [this](TransactionId id) { return name(id); },
                                 .object = [this](ObjectId id) { return object(id); },
                                 .value = [this](Atom value) { return events_.text(value); }};
    for (const CycleStep& step : cycle.steps) name(step.from);
    std::string reasons;
    auto sight = cycle.sights.begin();
    for (const CycleStep& step : cycle.steps) {
      const std::string from = name(step.from), to = name(step.to);
      const std::string why =
          step.why == Dependency::seen ? reason_for(judged_, step, *sight++, names) : reason_for(judged_, step, names);
      reasons += fmt::format("{} must come before {}, because {}. ", from, to, why);
      story_.reasons.push_back(why);
    }
    story_.cycle = cycle.steps;
    return reasons + "These dependencies form a cycle.";
  }

  std::string list(const std::vector<Atom>& values) const {
    std::vector<std::string> texts;
    for (const Atom value : values) texts.push_back(events_.text(value));
    if (texts.size() > Story::most_named) *texts.erase(texts.begin() + 1, texts.end() - Story::most_named + 1) = "...";
    return fmt::format("{}", fmt::join(texts, ", "));
  }

  std::string text_of(const Oddity& oddity) {
    const std::string where = object(oddity.object);
    std::vector<std::string> who;
    for (const TransactionId id : oddity.transactions) who.push_back(name(id));
    const std::string first = who.empty() ? "An unknown transaction" : who[0],
                      second = who.size() < 2 ? "an unknown transaction" : who[1];
    const std::string read = oddity.read.empty() ? "nothing" : list(oddity.read);
    switch (oddity.anomaly) {
      case Anomaly::garbage_read:
        return fmt::format("{} read {} from {}, but no transaction wrote that value.", first, read, where);
      case Anomaly::duplicate_elements:
        return fmt::format("{} read {} with {} in it twice, although that element was appended only once.", first,
                           where, read);
      case Anomaly::g1a:
        return fmt::format("{} read {} from {}, but its writer {} failed and must not take effect.", first, read, where,
                           second);
      case Anomaly::dirty_update:
        return fmt::format(
            "{} appended to {} after an element from {}, which failed and must not take effect. The two elements are "
            "{}.",
            first, where, second, read);
      case Anomaly::g1b:
        return fmt::format("{} read {} from {}, an intermediate state that {} changed again before it committed.",
                           first, read, where, second);
      case Anomaly::future_read:
        return fmt::format("{} read {} from {} before it wrote that value itself.", first, read, where);
      case Anomaly::reordered_appends:
        return fmt::format("{0} read {1} from {2} without {3} before it, although {4} appended {3} first.", first, read,
                           where, list(oddity.expected), second);
      case Anomaly::internal:
        return fmt::format("{} read {} from {}, but its own earlier reads and writes imply {}.", first, read, where,
                           oddity.expected.empty() ? "nothing" : list(oddity.expected));
      case Anomaly::incompatible_order:
        return fmt::format(
            "{} read {} with the prefix [{}], but {} read it with the prefix [{}], which is impossible for an "
            "append-only list.",
            first, where, read, second, list(oddity.expected));
      case Anomaly::cyclic_versions:
        return fmt::format("The reads imply that {} held {} before {}, and {} before {}.", where, list(oddity.expected),
                           read, read, list(oddity.expected));
      case Anomaly::lost_update:
        return fmt::format(
            "Lost update: {} and {} both read {} from {} and then updated it, each without observing the other's "
            "write.",
            second, first, read, where);
      default:
        return {};
    }
  }

  std::string text_of(const Impossible& impossible) {
    std::vector<std::string> who;
    for (const TransactionId id : impossible.transactions) who.push_back(name(id));
    if (who.size() > Story::most_named) who.resize(Story::most_named), who.emplace_back("...");
    return fmt::format(
        "Every possible order of the writes of {} leads to a dependency cycle. Removing any one of these transactions "
        "would allow a valid order.",
        fmt::join(who, ", "));
  }

  const JudgedTransactions& judged_;
  const TransactionEvents& events_;
  Story story_;
};

}  // namespace

Story story_of(Anomaly anomaly, const JudgedTransactions& judged, const TransactionEvents& events) {
  return Teller(judged, events).tell(anomaly);
}

}  // namespace ordeal::checker
