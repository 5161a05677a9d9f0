// Stores transactions as their clients recorded them, in a few words each.  Pure; one thread at a time.
//
// Lists that were read need not be stored one by one. Lists only grow, so each is a prefix of the longest one that
// anybody read, and its length is enough. The few lists that are not (which is a violation) are stored separately.
//
//   read x = [1 2], read x = [1 2 3]       x: [1 2 3]; the reads are lengths 2 and 3
//
// Objects are lists, to which transactions append, or registers, which they write. Their numbers are small and dense.

#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <span>
#include <vector>

#include "checker/atom.h"
#include "checker/event.h"
#include "checker/transactions/consistency.h"

namespace ordeal::checker {

using ObjectId = std::uint32_t;
using TransactionId = std::uint32_t;  // in the order of their returns; those that never returned come last
inline constexpr TransactionId nobody = std::numeric_limits<TransactionId>::max();

// One access to an object, as it was recorded.
struct Access {
  enum class Kind : std::uint8_t { read, read_list, append, write };
  Kind kind = Kind::read;
  ObjectId object = 0;
  Atom value = {};                  // what was appended, written, or read from a register; also nil for an empty list
  std::span<const Atom> list = {};  // what was read
};

// The other kinds change the object.
constexpr bool is_read(Access::Kind kind) {
  return kind == Access::Kind::read || kind == Access::Kind::read_list;
}

struct TransactionTimes {
  static constexpr std::uint64_t never = std::numeric_limits<std::uint64_t>::max();

  std::uint64_t called = 0, returned = never;  // Event::index; `never` also if its fate is unknown
  std::uint32_t session = 0;                   // the process that called it
  EventType outcome = EventType::ok;           // ok, fail or info
};

// An error that a transaction shows by itself or by what it read.
struct Oddity {
  Anomaly anomaly;
  ObjectId object = 0;
  std::vector<TransactionId> transactions;  // those concerned; the one to blame comes first
  std::vector<Atom> expected = {}, read = {};
};

class TransactionLog {
 public:
  // The reads of a transaction that is not ok tell nothing and are skipped. Throws std::invalid_argument if an object
  // is both written and appended to.
  TransactionId add(const TransactionTimes& times, std::span<const Access> accesses);

  // Adds a transaction that was not recorded but must have existed, since somebody read what it wrote: `version` of a
  // register. Its fate and time are unknown.
  TransactionId add_unrecorded(ObjectId object, std::uint32_t version);
  bool was_recorded(TransactionId id) const { return id < size() - unrecorded_; }

  // An access in the log. `word` is the value that was written or read, or for a list the Reading. Later, once the
  // order of the versions is known (versions.h), it is the version.
  struct Entry {
    std::uint64_t word = 0;
    ObjectId object = 0;
    Access::Kind kind = Access::Kind::read;
    bool external = false;  // a read of what others wrote, or the transaction's last write to the object
  };
  // How a list that was read is stored: its length, and of which of the object's lists it is a prefix (0: the longest).
  struct Reading {
    std::uint32_t length = 0, list = 0;
    std::uint64_t word() const { return std::uint64_t{list} << 32 | length; }
    static Reading of(std::uint64_t word) {
      return {.length = static_cast<std::uint32_t>(word), .list = static_cast<std::uint32_t>(word >> 32)};
    }
  };

  std::size_t size() const { return transactions_.size(); }
  std::size_t objects() const { return objects_.size(); }
  std::uint64_t called(TransactionId id) const { return transactions_[id].called; }
  std::uint64_t returned(TransactionId id) const { return transactions_[id].returned; }
  std::uint32_t session(TransactionId id) const { return transactions_[id].session; }
  EventType outcome(TransactionId id) const { return static_cast<EventType>(transactions_[id].outcome); }
  bool happened(TransactionId id) const { return outcome(id) != EventType::fail; }  // or may have happened
  bool repeats(TransactionId id) const { return transactions_[id].repeats; }  // it accessed some object more than once
  std::span<const Entry> entries(TransactionId id) const {
    return {entries_.data() + transactions_[id].first, count(id)};
  }
  std::span<Entry> entries(TransactionId id) { return {entries_.data() + transactions_[id].first, count(id)}; }

  // An object that was only read may be neither.
  bool is_register(ObjectId object) const { return objects_[object].written; }
  bool is_list(ObjectId object) const { return objects_[object].appended; }
  const std::vector<Atom>& list(ObjectId object) const { return objects_[object].list; }
  TransactionId list_reader(ObjectId object) const { return objects_[object].list_reader; }  // one that read all of it
  // The lists that were read from it but are no prefix of the longest; `Reading::list` counts them from 1.
  std::span<const std::vector<Atom>> other_lists(ObjectId object) const;

  const std::vector<Oddity>& oddities() const { return oddities_; }
  std::size_t bytes() const;
  void forget_lists();  // once they are stored elsewhere

 private:
  struct Transaction {
    std::uint64_t called, returned;
    std::uint32_t first;  // index of its first entry
    std::uint32_t session : 29, outcome : 2, repeats : 1;
  };
  struct Object {
    std::vector<Atom> list;  // the longest one that was read
    TransactionId list_reader = nobody, last_touched = nobody;
    bool appended = false, written = false;
  };

  std::size_t count(TransactionId id) const {
    const std::size_t end = id + 1 < transactions_.size() ? transactions_[id + 1].first : entries_.size();
    return end - transactions_[id].first;
  }
  Reading read(ObjectId object, std::span<const Atom> list);
  Reading read_otherwise(ObjectId object, std::span<const Atom> list);
  void check_own_past(TransactionId id, std::span<const Access> accesses, std::size_t at, Entry& entry);
  void note(Oddity oddity);

  std::vector<Transaction> transactions_;
  std::vector<Entry> entries_;
  std::vector<Object> objects_;
  std::map<ObjectId, std::vector<std::vector<Atom>>> others_;
  std::vector<Oddity> oddities_;
  std::size_t list_elements_ = 0, unrecorded_ = 0;
};

}  // namespace ordeal::checker
