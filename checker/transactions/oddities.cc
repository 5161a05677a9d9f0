#include "checker/transactions/oddities.h"

#include <algorithm>
#include <span>

namespace ordeal::checker {
namespace {

using Entry = TransactionLog::Entry;

constexpr std::size_t most_of_a_kind = 1000;

class Finder {
 public:
  Finder(const TransactionLog& log, const Versions& versions)
      : log_(log), versions_(versions), updaters_(versions.size(), nobody) {}

  std::vector<Oddity> find() {
    found_ = log_.oddities();
    found_.insert(found_.end(), versions_.oddities().begin(), versions_.oddities().end());
    for (ObjectId object = 0; object < log_.objects(); ++object) look_at(object);
    for (TransactionId id = 0; id < log_.size(); ++id) {
      if (log_.outcome(id) == EventType::ok) look_at_reads(id);
      if (log_.happened(id) && log_.repeats(id)) look_at_appends(id);
    }
    return std::move(found_);
  }

 private:
  void add(Anomaly anomaly, ObjectId object, std::vector<TransactionId> transactions, std::vector<Atom> read = {},
           std::vector<Atom> expected = {}) {
    if (++counts_[static_cast<std::size_t>(anomaly)] > most_of_a_kind) return;
    found_.push_back({.anomaly = anomaly,
                      .object = object,
                      .transactions = std::move(transactions),
                      .expected = std::move(expected),
                      .read = std::move(read)});
  }

  bool is_odd(Version version) const {
    const TransactionId writer = versions_.writer(version);
    return writer == nobody || !log_.happened(writer);
  }

  void look_at(ObjectId id) {
    const Versions::Object& object = versions_.objects()[id];
    // Whoever reads an element of a list also reads everything before it.
    Version odd = no_version;
    for (Version version = object.first + 1; version <= object.last_ordered(); ++version) {
      const bool is_first = odd == no_version && is_odd(version);
      if (is_first) odd = version;
      if (odd == no_version) continue;
      const TransactionId writer = versions_.writer(odd), reader = any_reader_from(version, object);
      if (is_first) add(kind_of(odd), id, {reader, writer}, {versions_.value(odd)});
      if (is_first || writer == nobody || is_odd(version)) continue;
      add(Anomaly::dirty_update, id, {versions_.writer(version), writer},
          {versions_.value(odd), versions_.value(version)});
      break;
    }
    if (!log_.is_register(id) && object.ordered > 1) return;
    for (Version version = object.first + 1; version < object.end(); ++version) {
      if (version == object.initial || versions_.readers(version).empty() || !is_odd(version)) continue;
      add(kind_of(version), id, {versions_.readers(version)[0], versions_.writer(version)}, {versions_.value(version)});
    }
  }

  Anomaly kind_of(Version odd) const { return versions_.writer(odd) == nobody ? Anomaly::garbage_read : Anomaly::g1a; }

  TransactionId any_reader_from(Version version, const Versions::Object& object) const {
    for (; version <= object.last_ordered(); ++version) {
      if (!versions_.readers(version).empty()) return versions_.readers(version)[0];
    }
    return nobody;
  }

  // Appends that nobody saw are numbered behind all others, so one comparison finds those that are missing, too.
  void look_at_appends(TransactionId id) {
    const std::span<const Entry> entries = log_.entries(id);
    for (std::size_t i = 1; i < entries.size(); ++i) {
      const Entry& later = entries[i];
      if (later.kind != Access::Kind::append) continue;
      const auto earlier = std::find_if(
          entries.rend() - static_cast<std::ptrdiff_t>(i), entries.rend(),
          [&](const Entry& entry) { return entry.kind == Access::Kind::append && entry.object == later.object; });
      if (earlier == entries.rend() || earlier->word <= later.word) continue;
      const auto version = static_cast<Version>(later.word);
      add(Anomaly::reordered_appends, later.object, {any_reader_from(version, versions_.objects()[later.object]), id},
          {versions_.value(version)}, {versions_.value(static_cast<Version>(earlier->word))});
    }
  }

  void look_at_reads(TransactionId id) {
    const std::span<const Entry> entries = log_.entries(id);
    for (std::size_t i = 0; i < entries.size(); ++i) {
      const Entry& entry = entries[i];
      if (entry.word == no_version) continue;
      const auto version = static_cast<Version>(entry.word);
      const bool reads = is_read(entry.kind);
      if (reads && entry.external) {
        const TransactionId writer = versions_.writer(version);
        if (writer != nobody && writer != id && versions_.was_replaced_within(version)) {
          add(Anomaly::g1b, entry.object, {id, writer}, {versions_.value(version)});
        }
      }
      if (reads || !log_.repeats(id)) continue;
      look_at_update(id, entries.first(i), entry);
    }
  }

  // `entry` writes an object that one of the entries in `before` may have read.
  void look_at_update(TransactionId id, std::span<const Entry> before, const Entry& entry) {
    const auto version = static_cast<Version>(entry.word);
    const Versions::Object& object = versions_.objects()[entry.object];
    for (const Entry& earlier : before) {
      if (earlier.object != entry.object || earlier.word == no_version) continue;
      const auto seen = static_cast<Version>(earlier.word);
      if (!is_read(earlier.kind)) return;  // the transaction has written the object before
      const bool stood_there = entry.kind == Access::Kind::append && version <= object.last_ordered() &&
                               seen >= version && seen <= object.last_ordered();
      if (stood_there || (entry.kind == Access::Kind::write && seen == version)) {
        add(Anomaly::future_read, entry.object, {id}, {versions_.value(version)});
        return;
      }
      if (!earlier.external) continue;
      TransactionId& other = updaters_[seen];
      if (other == nobody) {
        other = id;
      } else if (other != id) {
        add(Anomaly::lost_update, entry.object, {id, other}, {versions_.value(seen)});
      }
      return;
    }
  }

  const TransactionLog& log_;
  const Versions& versions_;
  std::vector<TransactionId> updaters_;  // by version: the transaction that read it and then wrote the object
  std::vector<Oddity> found_;
  std::size_t counts_[anomalies] = {};
};

}  // namespace

std::vector<Oddity> oddities(const TransactionLog& log, const Versions& versions) {
  return Finder(log, versions).find();
}

}  // namespace ordeal::checker
