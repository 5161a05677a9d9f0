#include "checker/transactions/weaker_walk.h"

#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checker/transactions/serial_walk.h"

namespace ordeal::checker {
namespace {

using Entry = TransactionLog::Entry;

// In the new log each value is the number of its version. The objects are the old ones, their locks, and the sessions.
class Rewriter {
 public:
  Rewriter(const TransactionLog& log, const Versions& versions, const TransactionOrderQuestion& question)
      : log_(log), versions_(versions), question_(question) {
    for (Version version = 0; version < versions.size(); ++version) values_.push_back(Atom::integer(version));
  }

  TransactionLog rewrite() && {
    for (TransactionId id = 0; id < log_.size(); ++id) {
      if (log_.happened(id)) add(id);
    }
    return std::move(rewritten_);
  }

 private:
  struct Session {
    ObjectId object;
    Atom last;  // its latest transaction
  };

  void add(TransactionId id) {
    reading_.clear();
    writing_.clear();
    for (const Entry& entry : log_.entries(id)) sort_into_halves(id, entry);
    const bool writes = !writing_.empty(), is_split = question_.snapshots && writes && !reading_.empty();
    if (question_.snapshots) lock(id, is_split);
    if (question_.order == PromisedOrder::session && log_.outcome(id) == EventType::ok) follow_session(id);
    const TransactionTimes times{.called = log_.called(id), .returned = log_.returned(id), .outcome = log_.outcome(id)};
    TransactionTimes of_reads = times;
    if (question_.order != PromisedOrder::real_time) of_reads.called = 0;
    if (is_split) {
      rewritten_.add(of_reads, reading_);
      rewritten_.add(times, writing_);
      return;
    }
    reading_.insert(reading_.end(), writing_.begin(), writing_.end());
    rewritten_.add(writes ? times : of_reads, reading_);
  }

  void sort_into_halves(TransactionId id, const Entry& entry) {
    const Versions::Object& object = versions_.objects()[entry.object];
    auto version = static_cast<Version>(entry.word);
    Access access{.kind = entry.kind, .object = entry.object};
    if (entry.kind == Access::Kind::read_list) {
      // A list that ends with the reader's own appends tells what its snapshot held: the rest.
      while (!entry.external && versions_.writer(version) == id) --version;
      access.list = std::span(values_).subspan(object.first + 1, version - object.first);
      reading_.push_back(access);
    } else if (entry.external || entry.kind == Access::Kind::append) {
      if (version != object.initial) access.value = values_[version];
      (entry.kind == Access::Kind::read ? reading_ : writing_).push_back(access);
    }
  }

  void lock(TransactionId id, bool is_split) {
    for (const Entry& entry : log_.entries(id)) {
      if (!entry.external || is_read(entry.kind)) continue;
      const auto lock = static_cast<ObjectId>(log_.objects() + entry.object);
      reading_.push_back({.kind = Access::Kind::write, .object = lock, .value = Atom::integer(id)});
      if (is_split) writing_.push_back({.kind = Access::Kind::read, .object = lock, .value = Atom::integer(id)});
    }
  }

  void follow_session(TransactionId id) {
    const auto fresh = static_cast<ObjectId>(2 * log_.objects() + sessions_.size());
    Session& session = sessions_.try_emplace(log_.session(id), Session{.object = fresh, .last = {}}).first->second;
    reading_.push_back({.kind = Access::Kind::read, .object = session.object, .value = session.last});
    session.last = Atom::integer(id);
    writing_.push_back({.kind = Access::Kind::write, .object = session.object, .value = session.last});
  }

  const TransactionLog& log_;
  const Versions& versions_;
  const TransactionOrderQuestion question_;
  std::vector<Atom> values_;  // by version, so that each list that was read is a stretch of them
  std::unordered_map<std::uint32_t, Session> sessions_;
  std::vector<Access> reading_, writing_;  // the halves of the present transaction
  TransactionLog rewritten_;
};

}  // namespace

bool arrives_as_asked(const TransactionLog& log, const Versions& versions, const TransactionOrderQuestion& question,
                      const OrderSources& claims) {
  // These claims are about when things were read, which only an order in real time is sure to respect.
  if (question.order != PromisedOrder::real_time && (claims.linearizable_keys || claims.sequential_keys)) return false;
  TransactionLog rewritten = Rewriter(log, versions, question).rewrite();
  const Versions its_versions(rewritten);
  return arrives_serially(rewritten, its_versions,
                          {.linearizable_keys = true, .given = claims.given, .are_promised = true});
}

}  // namespace ordeal::checker
