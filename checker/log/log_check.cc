#include "checker/log/log_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <stdexcept>
#include <unordered_map>

#include <unordered_set>
#include "checker/evidence.h"
#include "checker/history.h"
#include "checker/log/log_operation.h"

namespace ordeal::checker {
namespace {

// In the order of the report.
enum class LogAnomaly : std::uint8_t {
  lost,
  inconsistent,
  duplicate,
  aborted,
  unexpected,
  skip,
  poll_order,
  send_order,
  unseen
};

std::string name_of_anomaly(LogAnomaly kind) {
  constexpr const char* names[]{"lost record",       "inconsistent offsets", "duplicate record",
                                "aborted read",      "unexpected record",    "poll skip",
                                "nonmonotonic poll", "nonmonotonic send",    "unseen record"};
  return names[static_cast<std::size_t>(kind)];
}

bool has_happened(const OperationPlace& operation) {
  return operation.call != OperationPlace::nowhere;
}

bool has_only_sends(const Event& transaction) {
  return is_log_transaction(transaction.value) &&
         std::ranges::all_of(*transaction.value.get_if<List>(),
                             [](const Value& part) { return part.get_if<List>()->front() == Value("send"); });
}

struct LogViolation {
  std::string key, sentence;
  OperationPlace culprit;
  std::vector<OperationPlace> others{};
};

// Counts the violations of each kind, and keeps the earliest.
struct LogViolations {
  std::map<LogAnomaly, std::pair<LogViolation, std::size_t>> by_kind;

  void add(LogAnomaly kind, LogViolation violation) {
    const auto rank = [](const LogViolation& one) { return std::tie(one.culprit.completion, one.key, one.sentence); };
    violation.sentence.insert(0,
                              name_of_anomaly(kind) + (violation.key.empty() ? "" : " in log " + violation.key) + ": ");
    auto& [first, count] = by_kind[kind];
    if (count++ == 0 || rank(violation) < rank(first)) first = std::move(violation);
  }
};

class LogCheck final : public ObjectCheck {
 public:
  explicit LogCheck(UnseenRecords unseen) : unseen_(unseen) {}

  void begin_with(const Value& initial) override {
    if (!initial.is_nil()) throw std::invalid_argument("log takes no initial value");
  }

  void observe(const Event& event) override {
    const std::string& f = event.f;
    if (event.process == nemesis_process || f == "debug-topic-partitions") return;
    const bool only_sends = f == "txn" && (event.type == EventType::invoke ? has_only_sends(event)
                                                                           : !clients_[event.process].sending.empty());
    if (only_sends && !atomic_sends_) atomic_sends_ = event.index;
    if (f == "send" || f == "poll" || only_sends) {
      event.type == EventType::invoke ? invoke(event) : complete(event);
    } else if (f == "assign" || f == "subscribe") {
      reassign(event);
    } else if (f == "txn") {
      transaction_ = transaction_.value_or(event.index);
    } else if (f != "crash" && !transaction_) {
      transaction_ = event.index;
      if (!conclude().first.by_kind.empty()) return;
      throw MalformedHistory(
          event.index,
          fmt::format(
              "the model log does not support the operation {}; it supports send, poll, assign, subscribe and crash",
              in_words(f)));
    }
    if (event.type == EventType::info) clients_.erase(event.process);
  }

  const std::optional<std::string>& violation() const override { return first_violation_; }

  NamedViolations anomalies() const override {
    NamedViolations found;
    const LogViolations violations = conclude().first;
    for (const auto& [kind, entry] : violations.by_kind) found.push_back({name_of_anomaly(kind), entry.first.sentence});
    return found;
  }

  Finding finding(const History& history) const override {
    const auto [found, unpolled] = conclude();
    if ((transaction_ || atomic_sends_) && found.by_kind.empty()) {
      return {"log", Verdict::unknown,
              fmt::format("the history has Kafka transactions (event {}), which ordeal does not check; record it "
                          "without transactions",
                          transaction_ ? *transaction_ : *atomic_sends_)};
    }
    Finding finding{"log", polled_ > 0 ? Verdict::valid : Verdict::not_exercised,
                    fmt::format("{} of {} records were polled, each at one offset and in order", polled_, records_)};
    for (const auto& [kind, entry] : found.by_kind) {
      const auto& [first, count] = entry;
      const std::string sentence = first.sentence + (count > 1 ? fmt::format(" (and {} more)", count - 1) : "");
      if (finding.witness) {
        finding.details.push_back(sentence);
        continue;
      }
      std::string explanation = "See " + named_with_events(history, first.culprit);
      for (const OperationPlace& other : first.others) explanation += " and " + named_with_events(history, other);
      finding = {"log",
                 Verdict::invalid,
                 sentence,
                 {},
                 witness_of(history, first.key, first.culprit, first.others,
                            fmt::format("{}. They show this {}.", explanation, first.sentence))};
    }
    if (unpolled > 0 && polls_other_keys_)
      finding.not_checked = {
          fmt::format("no poll reached {} of the acknowledged records: the final polls use integers as keys, and the "
                      "logs have strings",
                      unpolled)};
    if (finding.verdict != Verdict::valid || unpolled == 0 || polls_other_keys_) return finding;
    return {
        "log", Verdict::unknown,
        fmt::format(
            "no poll reached {} of the acknowledged records; end the history by polling each log until a poll is empty",
            unpolled)};
  }

  std::size_t bytes() const override { return records_ * (sizeof(Entry) + 64); }
  std::optional<std::size_t> objects() const override { return logs_.size(); }
  std::string initially() const override { return "empty"; }

 private:
  struct Sighting {
    std::int64_t offset = -1;  // -1: none
    OperationPlace by{};
  };
  struct Record {
    OperationPlace send, poll;  // its first poll
    EventType outcome = EventType::info;
    bool is_delivered = false;  // by a poll that did not fail
    Sighting placed;
  };
  using Entry = std::pair<const Value, Record>;
  struct Jump {
    OperationPlace before, after;
  };
  struct Log {
    std::unordered_map<Value, Record, ValueHash> records;
    std::unordered_map<std::int64_t, const Entry*> by_offset;
    std::map<std::tuple<std::int64_t, std::int64_t, bool>, Jump>
        jumps;                       // by both offsets, and whether two polls have them
    std::vector<Sighting> advances;  // the polls that got further than all before them
    OperationPlace last_full_poll;
    Sighting end;  // the lowest `from` of an empty poll that no later poll has contradicted
    std::vector<std::pair<const Record*, const Record*>> successive_sends;  // of one producer, if one had no offset
  };
  struct Client {
    std::uint64_t call = 0, last_empty_poll = 0;
    std::optional<std::int64_t> from;
    std::vector<Record*> sending;
    std::unordered_set<std::string> assigned;
    Value assigning;
    // By key:
    std::unordered_map<std::string, Sighting> polled;
    std::unordered_map<std::string, std::int64_t> discarded;  // the last offset in a poll that failed
    std::unordered_map<std::string, const Record*> sent;
  };

  void invoke(const Event& event) {
    Client& client = clients_[event.process];
    client.call = event.index;
    client.from = event.value.integer_at("from");
    for (const LogAccess& access : log_accesses(event)) {
      if (!access.is_send) continue;
      auto& [value, record] = entry_of(logs_[access.key], *access.records.front().value);
      if (has_happened(record.send) && record.outcome != EventType::fail) {
        throw MalformedHistory(event.index,
                               fmt::format("{} was already sent at event {}; the values of a log must be unique",
                                           in_words(value), record.send.call));
      }
      record.send = {.call = event.index};
      record.outcome = EventType::info;
      client.sending.push_back(&record);
    }
    if (client.sending.size() > 1 && !atomic_sends_) atomic_sends_ = event.index;
  }

  void complete(const Event& event) {
    Client& client = clients_[event.process];
    const OperationPlace operation{client.call, event.index};
    const bool is_ok = event.type == EventType::ok;
    for (Record* record : client.sending) {
      record->send = operation;
      record->outcome = event.type;
    }
    client.sending.clear();
    if (event.f != "poll") last_send_ = event.index;
    bool is_empty_poll = event.f == "poll" && is_ok;
    for (const LogAccess& access : log_accesses(event)) {
      is_empty_poll &= access.records.empty();
      if (!access.is_send) poll(access, client, operation, event.type == EventType::fail);
      if (access.is_send && event.type != EventType::fail) order_send(access, client, operation, is_ok);
    }
    // Only the first one after a send matters.
    if (is_empty_poll && !event.key && std::exchange(client.last_empty_poll, client.call) <= last_send_) {
      for (const std::string& key : client.assigned) logs_[key].last_full_poll = operation;
    }
    if (event.f == "poll" && is_ok && event.key && (client.from || is_empty_poll))
      logs_[*event.key].last_full_poll = operation;
    if (!is_empty_poll || !client.from) return;
    Sighting& end = logs_[event.key.value_or("")].end;
    if (!is_final(end.by) || *client.from < end.offset) end = {*client.from, operation};
  }

  bool is_final(const OperationPlace& poll) const { return has_happened(poll) && poll.call >= last_send_; }

  void reassign(const Event& event) {
    Client& client = clients_[event.process];
    if (event.type == EventType::invoke) client.assigning = event.value;
    if (event.type == EventType::invoke || event.type == EventType::fail) return;
    rebalances_ |= event.f == "subscribe";
    const Value* rewound = client.assigning.find("seek-to-beginning");
    if (rewound != nullptr) client.polled.clear();
    const List* keys = (rewound != nullptr ? *rewound : client.assigning).get_if<List>();
    // Maelstrom 0.2.3 ends by polling the keys 0, 1, ... although its logs are "0", "1", ..., so these polls return
    // nothing.
    if (keys != nullptr && !keys->empty()) {
      const bool are_strings = keys->front().get_if<std::string>() != nullptr;
      has_string_keys_ |= are_strings;
      polls_other_keys_ = has_string_keys_ && !are_strings;
    }
    client.assigned = {};
    client.last_empty_poll = 0;
    if (keys != nullptr && !polls_other_keys_)
      std::ranges::transform(*keys, std::inserter(client.assigned, client.assigned.end()), unquoted);
    const auto is_dropped = [&](const auto& position) { return !client.assigned.contains(position.first); };
    std::erase_if(client.polled, is_dropped);
    std::erase_if(client.sent, is_dropped);
  }

  // An indeterminate send follows the producer's earlier sends, but may land after its later ones.
  void order_send(const LogAccess& access, Client& client, OperationPlace operation, bool is_acknowledged) {
    Log& log = logs_[access.key];
    const auto& [offset, value] = access.records.front();
    if (!value) return;
    const Record& record =
        offset && is_acknowledged ? place(log, access.key, *value, {*offset, operation}) : entry_of(log, *value).second;
    if (!has_happened(record.send)) return;
    const Record*& last = client.sent[access.key];
    const Record* previous = is_acknowledged ? std::exchange(last, &record) : last;
    if (previous == nullptr) return;
    if (previous->placed.offset < 0 || record.placed.offset < 0) log.successive_sends.emplace_back(previous, &record);
    if (auto violation = compare_sends(access.key, *previous, record)) report(LogAnomaly::send_order, *violation);
  }

  static std::optional<LogViolation> compare_sends(const std::string& key, const Record& earlier, const Record& later) {
    if (later.placed.offset < 0 || later.placed.offset >= earlier.placed.offset) return std::nullopt;
    LogViolation violation{
        key,
        fmt::format("a producer got offset {} after offset {}", later.placed.offset, earlier.placed.offset),
        later.send,
        {earlier.send}};
    if (earlier.placed.by != earlier.send) violation.others.push_back(earlier.placed.by);
    return violation;
  }

  // A failed poll shows where records are, but delivers none. Its consumer may continue before or after them.
  void poll(const LogAccess& access, Client& client, OperationPlace operation, bool has_failed) {
    Log& log = logs_[access.key];
    Sighting requested{std::max<std::int64_t>(client.from.value_or(0), 0) - 1, operation};
    Sighting& position = client.from ? requested : client.polled[access.key];
    for (const auto& [offset, value] : access.records) {
      const Sighting now{*offset, operation};
      Record& record = place(log, access.key, *value, now);
      if (!has_happened(record.poll)) record.poll = operation;
      if (has_failed) client.discarded[access.key] = now.offset;
      if (has_failed || transaction_) continue;
      if (!std::exchange(record.is_delivered, true)) ++polled_;
      Sighting before = std::exchange(position, now);
      if (const auto discarded = client.discarded.extract(access.key))
        before.offset = std::max(before.offset, std::min(discarded.mapped(), now.offset - 1));
      if (now.offset >= log.end.offset) log.end = {};
      if (log.advances.empty() || now.offset > log.advances.back().offset) {
        if (!log.advances.empty() && log.advances.back().by == operation) log.advances.pop_back();
        log.advances.push_back(now);
      }
      if (has_happened(before.by) && now.offset - 1 != before.offset)
        log.jumps.try_emplace({before.offset, now.offset, before.by != operation}, Jump{before.by, operation});
    }
  }

  Entry& entry_of(Log& log, const Value& value) {
    const auto [entry, is_new] = log.records.try_emplace(value);
    records_ += is_new ? 1 : 0;
    return *entry;
  }

  Record& place(Log& log, const std::string& key, const Value& value, const Sighting& now) {
    Entry& entry = entry_of(log, value);
    Sighting& first = entry.second.placed;
    if (first.offset == now.offset) return entry.second;
    if (first.offset >= 0) {
      report(LogAnomaly::duplicate,
             {key,
              fmt::format("{} is at offsets {} and {}", in_words(value), first.offset, now.offset),
              now.by,
              {first.by}});
      return entry.second;
    }
    first = now;
    if (const Entry* other = log.by_offset.try_emplace(now.offset, &entry).first->second; other != &entry) {
      report(LogAnomaly::inconsistent,
             {key,
              fmt::format("offset {} holds both {} and {}", now.offset, in_words(other->first), in_words(value)),
              now.by,
              {other->second.placed.by}});
    }
    return entry.second;
  }

  void report(LogAnomaly kind, LogViolation violation) {
    certain_.add(kind, std::move(violation));
    if (!first_violation_) first_violation_ = certain_.by_kind.at(kind).first.sentence;
  }

  // Also counts the acknowledged records of which nothing is known.
  std::pair<LogViolations, std::size_t> conclude() const {
    LogViolations found = certain_;
    std::size_t unpolled = 0;
    for (const auto& [key, log] : logs_) {
      for (const Entry& entry : log.records) unpolled += check_record(key, log, entry, found) ? 0U : 1U;
      check_jumps(key, log, found);
      for (const auto& [earlier, later] : log.successive_sends) {
        if (auto violation = compare_sends(key, *earlier, *later)) found.add(LogAnomaly::send_order, *violation);
      }
    }
    return {found, unpolled};
  }

  void check_origin(const std::string& key, const Entry& entry, LogViolations& found) const {
    const auto& [value, record] = entry;
    if (!has_happened(record.poll) || (transaction_ && record.poll.completion > *transaction_)) return;
    if (!has_happened(record.send)) {
      found.add(LogAnomaly::unexpected, {key, in_words(value) + " was polled, but never sent", record.poll});
    } else if (record.outcome == EventType::fail) {
      found.add(LogAnomaly::aborted,
                {key, in_words(value) + " was polled, although its send failed", record.poll, {record.send}});
    } else if (record.poll.completion < record.send.call) {
      found.add(LogAnomaly::unexpected,
                {key, in_words(value) + " was polled before it was sent", record.poll, {record.send}});
    }
  }

  // False: it cannot be decided.
  bool check_record(const std::string& key, const Log& log, const Entry& entry, LogViolations& found) const {
    check_origin(key, entry, found);
    const auto& [value, record] = entry;
    const std::int64_t offset = record.placed.offset;
    if (transaction_) return true;
    if (record.is_delivered && unseen_ == UnseenRecords::checked && is_final(log.end.by) && offset >= log.end.offset &&
        record.poll.completion < log.end.by.call) {
      found.add(LogAnomaly::lost,
                {key,
                 fmt::format("{} was polled at offset {}, but the final poll from offset {} was empty", in_words(value),
                             offset, log.end.offset),
                 log.end.by,
                 {record.poll}});
    }
    if (record.is_delivered || record.outcome != EventType::ok) return true;
    if (const auto passed = std::ranges::lower_bound(log.advances, offset, {}, &Sighting::offset);
        offset >= 0 && passed != log.advances.end()) {
      found.add(
          LogAnomaly::lost,
          {key,
           fmt::format("{} was acknowledged at offset {}, but no poll returned it, although one reached offset {}",
                       in_words(value), offset, passed->offset),
           passed->by,
           {record.send}});
      return true;
    }
    if (unseen_ == UnseenRecords::ignored) return true;
    if (polls_other_keys_) return false;
    const OperationPlace last = log.last_full_poll;
    if (!is_final(last)) return false;
    found.add(LogAnomaly::unseen,
              {key, in_words(value) + " was acknowledged, but the final polls did not return it", last, {record.send}});
    return true;
  }

  void check_jumps(const std::string& key, const Log& log, LogViolations& found) const {
    if (log.jumps.empty()) return;
    std::vector<std::int64_t> offsets;
    for (const auto& [offset, entry] : log.by_offset) offsets.push_back(offset);
    std::ranges::sort(offsets);
    for (const auto& [ends, jump] : log.jumps) {
      const auto [from, to, spans_polls] = ends;
      if (spans_polls && rebalances_) continue;
      std::vector<OperationPlace> others(spans_polls ? 1 : 0, jump.before);
      if (to <= from) {
        found.add(LogAnomaly::poll_order,
                  {key, fmt::format("a consumer that had passed offset {} received offset {}", from, to), jump.after,
                   others});
      } else if (const auto next = std::ranges::upper_bound(offsets, from); next != offsets.end() && *next < to) {
        const auto& [value, record] = *log.by_offset.at(*next);
        others.push_back(record.placed.by);
        found.add(
            LogAnomaly::skip,
            {key, fmt::format("a consumer received offset {} without {} at offset {}", to, in_words(value), *next),
             jump.after, others});
      }
    }
  }

  const UnseenRecords unseen_;
  std::unordered_map<std::string, Log> logs_;
  std::unordered_map<Process, Client> clients_;
  std::size_t records_ = 0, polled_ = 0;
  std::uint64_t last_send_ = 0;

  bool rebalances_ = false, has_string_keys_ = false, polls_other_keys_ = false;
  // The first one that polls, or an unknown operation. From there on, records may be sent and polled that the check
  // does not see.
  std::optional<std::uint64_t> transaction_;
  std::optional<std::uint64_t> atomic_sends_;  // several in one operation; all but their atomicity can be checked
  LogViolations certain_;                      // whatever follows
  std::optional<std::string> first_violation_;
};

}  // namespace

std::unique_ptr<ObjectCheck> log_check(UnseenRecords unseen) {
  return std::make_unique<LogCheck>(unseen);
}

}  // namespace ordeal::checker
