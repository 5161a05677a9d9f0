#include "checker/queue/queue_evidence.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checker/phrases.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t most_shown = 10;  // of many similar operations

struct QueueTeller {
  const QueueFault& fault;
  const QueueRecord& queue;
  const QueueKey& key;
  const History& history;

  const QueueItem& item(std::size_t at) const { return queue.items[fault.items[at]]; }
  std::string value(std::size_t at) const { return in_words(item(at).value); }
  std::string who(OperationPlace place) const { return named_with_events(history, place); }

  std::string overtaken() const {
    const std::string fate = item(0).came_out() ? fmt::format("was dequeued only later, by {}", who(item(0).dequeue))
                             : fault.lost       ? "was never dequeued"
                                                : "cannot have been dequeued by then";
    return fmt::format("{} added {} to {} before {} began to add {}. But {} returned {}, and {} {}",
                       who(item(0).enqueue), value(0), queue_name(key), who(item(1).enqueue), value(1),
                       who(fault.culprit), value(1), value(0), fate);
  }

  std::string not_empty() const {
    std::string text = fmt::format(
        "{} found {} empty, but it held a value throughout that operation: ", who(fault.culprit), queue_name(key));
    for (std::size_t i = 0; i < std::min(most_shown, fault.items.size()); ++i) {
      const std::string fate = item(i).came_out() ? fmt::format("which was not dequeued until {}", who(item(i).dequeue))
                               : fault.lost       ? "which was never dequeued"
                                                  : "which cannot have been dequeued by then";
      text += fmt::format("{}{}, from {}, {}", i == 0 ? "" : "; then ", value(i), who(item(i).enqueue), fate);
    }
    if (fault.items.size() > most_shown) text += fmt::format("; and so on, {} values in total", fault.items.size());
    return text;
  }

  std::string phantom() const {
    const std::string answered = fmt::format("{} returned {}", who(fault.culprit), value(0));
    if (!item(0).failed) return fmt::format("{}, but no enqueue of that value had been invoked by then", answered);
    return fmt::format("{}, although {} failed and must not take effect", answered, who(item(0).enqueue));
  }

  std::string story() const {
    switch (fault.kind) {
      case QueueFault::Kind::overtaken:
        return overtaken();
      case QueueFault::Kind::not_empty:
        return not_empty();
      case QueueFault::Kind::phantom:
        return phantom();
      case QueueFault::Kind::duplicate:
        return fmt::format("{} returned {}, which {} had also returned, although it was enqueued only once",
                           who(fault.culprit), value(0), who(item(0).dequeue));
    }
    return {};
  }

  // Why none of the unanswered dequeues can have taken the missing value.
  std::string about_unanswered() const {
    const std::size_t dequeues = fault.unanswered.size();
    if (dequeues == 0) return "";
    return fmt::format(" {} may have removed {} by then, but {} values are missing.",
                       quantity(dequeues, "indeterminate dequeue"), dequeues == 1 ? "a value" : "one value each",
                       dequeues + 1);
  }
};

}  // namespace

std::string queue_name(const QueueKey& key) {
  return key && !key->empty() ? "queue " + *key : "the queue";
}

std::string sentence(const QueueFault& fault, const QueueRecord& queue, const QueueKey& key) {
  const std::string name = queue_name(key);
  const auto value = [&](std::size_t at) { return in_words(queue.items[fault.items[at]].value); };
  if (fault.missing && !fault.unanswered.empty()) {
    return fmt::format(
        "missing values: {} values are missing from {}, but indeterminate dequeues account for at most {}",
        fault.unanswered.size() + 1, name, fault.unanswered.size());
  }
  if (fault.lost) {
    const auto lost = std::find_if(fault.items.begin(), fault.items.end(),
                                   [&](std::size_t item) { return !queue.items[item].came_out(); });
    return fmt::format("lost value: {} was enqueued to {} and never dequeued", in_words(queue.items[*lost].value),
                       name);
  }
  switch (fault.kind) {
    case QueueFault::Kind::overtaken:
      return fmt::format("FIFO order violated: {} was dequeued from {} before {}, which had been enqueued earlier",
                         value(1), name, value(0));
    case QueueFault::Kind::not_empty:
      if (fault.items.size() > 1) return name + " was reported empty although it held a value the whole time";
      return fmt::format("{} was reported empty while it held {}", name, value(0));
    case QueueFault::Kind::phantom:
      return fmt::format("unexpected value: {} was dequeued from {} without having been enqueued", value(0), name);
    case QueueFault::Kind::duplicate:
      return fmt::format("duplicate delivery: {} was dequeued from {} twice", value(0), name);
  }
  return {};
}

std::string anomaly(const QueueFault& fault) {
  if (fault.lost) return "lost";
  constexpr const char* words[] = {"reordered", "not-empty", "phantom", "duplicate"};
  return words[static_cast<std::size_t>(fault.kind)];
}

Witness witness_of(const QueueFault& fault, const QueueRecord& queue, const QueueKey& key, const History& history) {
  std::vector<OperationPlace> operations;
  const auto add = [&](OperationPlace place) {
    const bool is_there = place.call != OperationPlace::nowhere && place != fault.culprit;
    if (is_there) operations.push_back(place);
  };
  for (std::size_t i = 0; i < std::min(most_shown, fault.items.size()); ++i) {
    add(queue.items[fault.items[i]].enqueue);
    add(queue.items[fault.items[i]].dequeue);
  }
  for (std::size_t i = 0; i < std::min(most_shown, fault.also_missing.size()); ++i) {
    add(queue.items[fault.also_missing[i]].enqueue);
  }
  for (std::size_t i = 0; i < std::min(most_shown, fault.unanswered.size()); ++i) add(fault.unanswered[i]);
  const QueueTeller teller{fault, queue, key, history};
  std::string why = sentence_case(sentence(fault, queue, key)) + ". " + sentence_case(teller.story()) + "." +
                    teller.about_unanswered();
  return witness_of(history, key, fault.culprit, std::move(operations), std::move(why));
}

}  // namespace ordeal::checker
