// Three steps. First each revision is matched with the request that made it, as far as that is known. Then the requests
// are replayed in the order of their revisions; that tells which keys a revoked lease deleted, and how many changes
// precede each revision. Finally each request is written as the operations that it consists of.

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include "checker/formats/foreign/etcd_history.h"

namespace ordeal::checker {
namespace {

using Revision = std::int64_t;

struct EtcdChange {
  std::string key;
  Value value = {};  // nil: the key is deleted
  std::int64_t lease = 0;
  std::size_t place = 0;  // among the operations of its transaction
};

struct EtcdRead {
  std::string from, to;  // `to` is the first key after the range; empty: only `from`
  std::size_t place = 0;
  struct Entry {
    std::string key;
    Value value;
    std::int64_t modified = 0;
  };
  std::vector<Entry> entries = {};
  bool is_complete = true;  // false: a limit cut off the answer
};

struct EtcdCondition {
  std::string key;
  std::int64_t modified = 0;  // 0: there is no such key
};

struct EtcdRequest {
  std::int64_t client = 0, called = 0, returned = 0;
  std::int64_t revision = 0;             // in the answer; 0: there is none
  std::string error = {};                // empty: the request was answered
  std::vector<EtcdChange> changes = {};  // without deletes that found nothing
  std::vector<EtcdRead> reads = {};
  std::vector<EtcdCondition> conditions = {};  // conditions that held
  std::int64_t revoked_lease = 0;
};

EtcdRequest translatable_part(const etcd::Request& request) {
  using Kind = etcd::Access::Kind;
  const etcd::Command& command = request.command;
  const bool answered = request.outcome == etcd::Request::Outcome::ok;
  EtcdRequest part{.client = request.client,
                   .called = request.called,
                   .returned = request.returned,
                   .revision = request.revision,
                   .error = request.error,
                   .revoked_lease = command.kind == etcd::Command::Kind::revoke ? command.lease : 0};
  for (std::size_t i = 0; i < request.branch().size(); ++i) {
    const etcd::Access& access = request.branch()[i];
    if (access.kind == Kind::put) {
      part.changes.push_back({.key = access.key, .value = access.value, .lease = access.lease, .place = i});
    } else if (access.kind == Kind::remove && (!answered || request.results[i].count > 0)) {
      part.changes.push_back({.key = access.key, .place = i});
    } else if (answered && command.revision == 0 && !access.keys_only) {
      EtcdRead read{.from = access.key, .to = access.end, .place = i};
      for (const etcd::Entry& entry : request.results[i].entries) {
        read.entries.push_back({entry.key, entry.value.value_or(""), entry.modified});
      }
      read.is_complete = request.results[i].count <= static_cast<std::int64_t>(read.entries.size());
      part.reads.push_back(std::move(read));
    }
  }
  for (const etcd::Condition& condition : command.conditions) {
    if (answered && !request.conditions_failed && condition.version == 0)
      part.conditions.push_back({condition.key, condition.modified});
  }
  return part;
}

class ReportHistory {
 public:
  explicit ReportHistory(std::vector<EtcdRequest>& requests) : requests_(requests) {}

  void find_makers();
  void play();
  bool is_of_one_client() const;
  const std::map<Process, std::string>& client_names() const { return client_names_; }  // after events()
  History events();

 private:
  using Place = std::pair<std::string, Revision>;  // a key, and the revision that changed it
  // The revision of each key and value that was read.
  using Seen = std::map<std::pair<std::string, std::string>, Revision>;

  void locate(EtcdRequest& request, const Seen& seen);
  void guess_deletes(const EtcdRequest& revocation);

  void write(const EtcdRequest& request);
  void write_reads(const EtcdRequest& request);
  void write_read(const EtcdRequest& request, const std::string& key, const Value& value, Revision modified,
                  Revision at);
  void put(const EtcdRequest& request, std::string f, const std::string& key, Value argument, Value answer);

  // Translate etcd's revisions into those of the history, where each single change has its own.
  Revision counted(Revision revision) const;
  Revision counted(const std::string& key, Revision modified) const;
  // The revision at which a read within a transaction saw a key.
  Revision seen_at(const EtcdRequest& request, const std::string& key, std::size_t place) const;

  std::vector<EtcdRequest>& requests_;
  std::map<Revision, EtcdRequest*> makers_;
  // From a revision on: how many more changes there were than revisions.
  std::vector<std::pair<Revision, Revision>> more_;
  std::map<Place, Value> values_;  // the value that each change wrote, as far as answers tell
  std::set<std::string> keys_;
  std::multimap<std::int64_t, std::string> unseen_;  // by lease: keys whose puts were neither answered nor ever read
  std::vector<EtcdRequest> guesses_;
  struct Timed {
    std::int64_t time = 0;
    bool is_completion = false;
    Event event = {};
  };
  std::vector<Timed> events_;
  std::map<Process, std::string> client_names_;
  std::int64_t clients_ = 1;              // higher than the number of any client
  std::int64_t operations_ = 0;           // operations written so far for the present request
  std::int64_t absent_left_ = 1'000'000;  // bounds how many reads of absent keys are written
};

void ReportHistory::find_makers() {
  Seen seen;
  for (EtcdRequest& request : requests_) {
    clients_ = std::max(clients_, request.client + 1);
    for (const EtcdChange& change : request.changes) keys_.insert(change.key);
    for (const EtcdRead& read : request.reads) {
      for (const EtcdRead::Entry& entry : read.entries) {
        keys_.insert(entry.key);
        seen.emplace(std::pair(entry.key, to_string(entry.value)), entry.modified);
        values_.emplace(Place(entry.key, entry.modified), entry.value);
      }
    }
    if (!request.error.empty() || request.revision == 0 || request.changes.empty()) continue;
    makers_.emplace(request.revision, &request);
    for (const EtcdChange& change : request.changes) {
      values_.emplace(Place(change.key, request.revision), change.value);
    }
  }
  for (EtcdRequest& request : requests_) locate(request, seen);
  for (EtcdRequest& request : requests_) {
    if (request.revoked_lease != 0 && request.error.empty()) makers_.emplace(request.revision, &request);
  }
}

// Finds the revision of an unanswered request: a read of one of its values tells that of all its changes.
void ReportHistory::locate(EtcdRequest& request, const Seen& seen) {
  if (request.error.empty()) return;
  const std::vector<EtcdChange>& changes = request.changes;
  for (const EtcdChange& change : changes) {
    const auto found = seen.find(std::pair(change.key, to_string(change.value)));
    if (found == seen.end() || change.value.is_nil() || makers_.contains(found->second)) continue;
    request.revision = found->second;
    makers_.emplace(request.revision, &request);
    return;
  }
  for (const EtcdChange& change : changes) {
    if (change.lease != 0) unseen_.emplace(change.lease, change.key);
  }
}

// A revoked lease without a known key may have deleted a key whose put was never answered or read.
void ReportHistory::guess_deletes(const EtcdRequest& revocation) {
  const auto [begin, end] = unseen_.equal_range(revocation.revoked_lease);
  for (auto unseen = begin; unseen != end; ++unseen) {
    guesses_.push_back({.client = clients_++,
                        .called = revocation.called,
                        .returned = revocation.returned,
                        .error = "its lease was revoked",
                        .changes = {{.key = unseen->second}}});
  }
}

void ReportHistory::play() {
  std::unordered_map<std::string, std::int64_t> leases;  // the lease of each key that exists; 0: none
  Revision more = 0;
  for (auto& [revision, request] : makers_) {
    std::vector<EtcdChange>& changes = request->changes;
    if (request->revoked_lease != 0) {
      for (const auto& [key, lease] : leases) {
        if (lease == request->revoked_lease) changes.push_back({.key = key});
      }
      if (changes.empty()) guess_deletes(*request);
    }
    if (!request->error.empty()) {
      std::erase_if(changes,
                    [&](const EtcdChange& change) { return change.value.is_nil() && !leases.contains(change.key); });
    }
    for (const EtcdChange& change : changes) {
      if (change.value.is_nil()) {
        leases.erase(change.key);
      } else {
        leases[change.key] = change.lease;
      }
    }
    if (changes.size() > 1) {
      more += static_cast<Revision>(changes.size()) - 1;
      more_.emplace_back(revision, more);
    }
  }
}

Revision ReportHistory::counted(Revision revision) const {
  const auto behind =
      std::upper_bound(more_.begin(), more_.end(), std::pair(revision, std::numeric_limits<Revision>::max()));
  return revision + (behind == more_.begin() ? 0 : std::prev(behind)->second);
}

Revision ReportHistory::counted(const std::string& key, Revision modified) const {
  const auto maker = makers_.find(modified);
  const Revision last = counted(modified);
  if (modified == 0 || maker == makers_.end()) return last;
  const std::vector<EtcdChange>& changes = maker->second->changes;
  const auto change =
      std::find_if(changes.begin(), changes.end(), [&](const EtcdChange& one) { return one.key == key; });
  return change == changes.end() ? last : last - (changes.end() - change) + 1;
}

// A read in a transaction sees the changes that the transaction made before it.
Revision ReportHistory::seen_at(const EtcdRequest& request, const std::string& key, std::size_t place) const {
  const Revision after = counted(request.revision);
  const bool comes_later = std::any_of(request.changes.begin(), request.changes.end(), [&](const EtcdChange& change) {
    return change.key == key && change.place >= place;
  });
  return comes_later ? after - static_cast<Revision>(request.changes.size()) : after;
}

void ReportHistory::put(const EtcdRequest& request, std::string f, const std::string& key, Value argument,
                        Value answer) {
  const bool answered = request.error.empty();
  Event event{.process = request.client + clients_ * operations_++, .f = std::move(f), .key = key, .value = argument};
  client_names_[event.process] = std::to_string(request.client);
  events_.push_back({request.called, false, event});
  event.type = answered ? EventType::ok : EventType::info;
  event.value = answered ? std::move(answer) : std::move(argument);
  event.error = request.error;
  events_.push_back({request.returned, true, std::move(event)});
}

void ReportHistory::write_read(const EtcdRequest& request, const std::string& key, const Value& value,
                               Revision modified, Revision at) {
  Map answer{{"value", value}, {"mod_revision", counted(key, modified)}};
  if (request.revision > 0) answer.emplace_back("revision", at);
  put(request, "get", key, Nil(), std::move(answer));
}

void ReportHistory::write_reads(const EtcdRequest& request) {
  for (const EtcdCondition& condition : request.conditions) {
    const auto value = values_.find(Place(condition.key, condition.modified));
    if (condition.modified != 0 && value == values_.end()) continue;
    write_read(request, condition.key, condition.modified == 0 ? Value() : value->second, condition.modified,
               counted(request.revision) - static_cast<Revision>(request.changes.size()));
  }
  for (const EtcdRead& read : request.reads) {
    std::set<std::string_view> shown;
    for (const EtcdRead::Entry& entry : read.entries) {
      shown.insert(entry.key);
      write_read(request, entry.key, entry.value, entry.modified, seen_at(request, entry.key, read.place));
    }
    if (read.to.empty()) {
      if (shown.empty()) write_read(request, read.from, Nil(), 0, seen_at(request, read.from, read.place));
      continue;
    }
    const bool has_end = read.to != std::string_view("\0", 1);  // if not, the range goes on to the last key
    for (auto key = keys_.lower_bound(read.from);
         read.is_complete && key != keys_.end() && (!has_end || *key < read.to) && absent_left_ > 0; ++key) {
      if (shown.contains(*key)) continue;
      write_read(request, *key, Nil(), 0, seen_at(request, *key, read.place));
      --absent_left_;
    }
  }
}

void ReportHistory::write(const EtcdRequest& request) {
  operations_ = 0;
  Revision revision = counted(request.revision) - static_cast<Revision>(request.changes.size());
  for (const EtcdChange& change : request.changes) {
    ++revision;
    Value answer = request.revision > 0 ? Value(Map{{"revision", revision}}) : Value();
    put(request, change.value.is_nil() ? "delete" : "put", change.key, change.value, std::move(answer));
  }
  if (request.error.empty()) write_reads(request);
}

bool ReportHistory::is_of_one_client() const {
  Revision last = 1;
  std::size_t changes = 0;
  for (const EtcdRequest& request : requests_) {
    last = std::max(last, counted(request.revision));
    changes += request.changes.size();
  }
  const auto wanted = static_cast<std::size_t>(last - 1);  // an empty store has revision 1
  return wanted > changes + 2 + wanted / 4;
}

History ReportHistory::events() {
  for (const EtcdRequest& request : requests_) write(request);
  for (const EtcdRequest& request : guesses_) write(request);
  std::stable_sort(events_.begin(), events_.end(), [](const Timed& a, const Timed& b) {
    return std::pair(a.time, a.is_completion) < std::pair(b.time, b.is_completion);
  });
  History history;
  history.reserve(events_.size());
  for (Timed& timed : events_) {
    timed.event.index = history.size();
    timed.event.time = std::chrono::nanoseconds(std::max<std::int64_t>(0, timed.time));
    history.push_back(std::move(timed.event));
  }
  return history;
}

}  // namespace

HistoryFile etcd_history(const etcd::Report& recorded, const std::string& file_name) {
  std::vector<EtcdRequest> requests;
  for (const etcd::Request& request : recorded.requests) requests.push_back(translatable_part(request));
  ReportHistory report(requests);
  report.find_makers();
  report.play();
  if (!recorded.lacks_requests && report.is_of_one_client()) {
    throw FormatError(
        fmt::format("{}: this is the log of one client, and other clients made most of the changes that it observed; "
                    "pass the report directory that contains client-1, client-2, ...",
                    file_name));
  }
  return {.events = report.events(), .format = "etcd's robustness report", .notes = {.clients = report.client_names()}};
}

}  // namespace ordeal::checker
