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

  Story tell(Anomaly anomaly) {
    for (const Cycle& cycle : judged_.judgement.cycles) {
      if (cycle.anomaly == anomaly) return tell(cycle);
    }
    for (const Oddity& oddity : judged_.judgement.oddities) {
      if (oddity.anomaly == anomaly) return tell(oddity);
    }
    for (const Impossible& impossible : judged_.judgement.impossible) {
      if (impossible.anomaly == anomaly) return tell(impossible);
    }
    return {};
  }

 private:
  std::string name(TransactionId id) {
    if (id == nobody) return "somebody";
    if (!judged_.log.was_recorded(id)) return "a transaction that nobody recorded";
    const auto found = std::find(story_.transactions.begin(), story_.transactions.end(), id);
    const auto number = found - story_.transactions.begin();
    if (found == story_.transactions.end()) story_.transactions.push_back(id);
    return fmt::format("T{}", number + 1);
  }
  std::string object(ObjectId id) const { return events_.name(id); }

  Story tell(const Cycle& cycle) {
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
    story_.text = reasons + "So none of them can have been the first.";
    story_.cycle = cycle.steps;
    return std::move(story_);
  }

  std::string list(const std::vector<Atom>& values) const {
    std::vector<std::string> texts;
    for (const Atom value : values) texts.push_back(events_.text(value));
    if (texts.size() > Story::most_named) *texts.erase(texts.begin() + 1, texts.end() - Story::most_named + 1) = "...";
    return fmt::format("{}", fmt::join(texts, ", "));
  }

  Story tell(const Oddity& oddity) {
    const std::string where = object(oddity.object);
    std::vector<std::string> who;
    for (const TransactionId id : oddity.transactions) who.push_back(name(id));
    const std::string first = who.empty() ? "Somebody" : who[0], second = who.size() < 2 ? "somebody" : who[1];
    const std::string read = oddity.read.empty() ? "nothing" : list(oddity.read);
    switch (oddity.anomaly) {
      case Anomaly::garbage_read:
        story_.text = fmt::format("{} read {} in {}, which nobody had written there.", first, read, where);
        break;
      case Anomaly::duplicate_elements:
        story_.text = fmt::format("{} read {} with {} in it twice, which was appended once.", first, where, read);
        break;
      case Anomaly::g1a:
        story_.text =
            fmt::format("{} read {} in {}, although {}, which wrote it, had failed, and so never took effect.", first,
                        read, where, second);
        break;
      case Anomaly::dirty_update:
        story_.text =
            fmt::format("{}'s element stands in {} behind that of {}, which had failed, and so never took effect: {}.",
                        first, where, second, read);
        break;
      case Anomaly::g1b:
        story_.text =
            fmt::format("{} read {} in {}, which {} replaced before it ended, so that nobody else can have seen it.",
                        first, read, where, second);
        break;
      case Anomaly::future_read:
        story_.text = fmt::format("{} read {} in {} before it wrote that itself.", first, read, where);
        break;
      case Anomaly::reordered_appends:
        story_.text = fmt::format("{0} read {1} in {2} without {3} in front of it, although {4} appended {3} first.",
                                  first, read, where, list(oddity.expected), second);
        break;
      case Anomaly::internal:
        story_.text = fmt::format(
            "{} read {} in {}, although by what it had read and written before, {} must {} there.", first,
            oddity.read.empty() ? "nothing" : read, where, oddity.expected.empty() ? "nothing" : list(oddity.expected),
            oddity.expected.size() == 1 ? "stand" : "have stood");
        break;
      case Anomaly::incompatible_order:
        story_.text = fmt::format(
            "{} read {} as beginning with [{}], and {} as beginning with [{}], although elements were only appended.",
            first, where, read, second, list(oddity.expected));
        break;
      case Anomaly::cyclic_versions:
        story_.text = fmt::format("{} must have held {} before {}, and {} before {}.", where, list(oddity.expected),
                                  read, read, list(oddity.expected));
        break;
      case Anomaly::lost_update:
        story_.text = fmt::format(
            "{} and {} both read {} from {} and then replaced it, each without seeing what the other "
            "wrote: one of the updates is lost.",
            second, first, read, where);
        break;
      default:
        break;
    }
    return std::move(story_);
  }

  Story tell(const Impossible& impossible) {
    std::vector<std::string> who;
    for (const TransactionId id : impossible.transactions) who.push_back(name(id));
    if (who.size() > Story::most_named) who.resize(Story::most_named), who.emplace_back("...");
    story_.text = fmt::format(
        "In whatever order the writes of {} took effect, one of them must have come before itself: "
        "every order was tried. Without any one of them there would be an order.",
        fmt::join(who, ", "));
    return std::move(story_);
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
