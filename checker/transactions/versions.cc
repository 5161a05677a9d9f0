#include "checker/transactions/versions.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "checker/history.h"
#include "checker/transactions/value_numbers.h"

namespace ordeal::checker {
namespace {

using Entry = TransactionLog::Entry;

// Collects the values of each object that will need numbers.
ValueNumbers expected_values(const TransactionLog& log) {
  ValueNumbers numbers(log.objects());
  for (ObjectId object = 0; object < log.objects(); ++object) {
    for (const Atom element : log.list(object)) numbers.expect(object, element);
  }
  for (TransactionId id = 0; id < log.size(); ++id) {
    for (const Entry& entry : log.entries(id)) {
      if (entry.kind == Access::Kind::write) numbers.expect(entry.object, Atom::of_bits(entry.word));
    }
  }
  numbers.settle();
  return numbers;
}

}  // namespace

Versions::Versions(TransactionLog& log) : objects_(log.objects()) {
  const std::vector<Numbered> further = number(log);
  make_room(log, further);
  collect_writers(log);
  for (const Numbered& one : further) {
    if (one.same_as != 0)
      writers_[objects_[one.object].first + one.number] = writers_[objects_[one.object].first + one.same_as];
  }
  collect_readers(log);
}

// Afterwards each entry holds a number, counted from its object's first version, and each object knows how many it has.
std::vector<Versions::Numbered> Versions::number(TransactionLog& log) {
  std::vector<Numbered> further;
  ValueNumbers numbers = expected_values(log);
  for (ObjectId id = 0; id < log.objects(); ++id) {
    const std::vector<Atom>& list = log.list(id);
    for (std::uint32_t i = 0; i < list.size(); ++i) {
      std::uint32_t& number = numbers.at(id, list[i]);
      if (number != 0) {
        oddities_.push_back({.anomaly = Anomaly::duplicate_elements,
                             .object = id,
                             .transactions = {log.list_reader(id)},
                             .read = {list[i]}});
        further.push_back({.object = id, .number = i + 1, .value = list[i], .same_as = number});
      } else {
        number = i + 1;
      }
    }
    objects_[id].ordered = objects_[id].count = static_cast<std::uint32_t>(list.size()) + 1;
  }
  for (TransactionId id = 0; id < log.size(); ++id) {
    for (Entry& entry : log.entries(id)) {
      const Atom value = Atom::of_bits(entry.word);
      if (entry.kind == Access::Kind::read_list) {
        number_read_list(log, numbers, entry);
      } else if (entry.kind == Access::Kind::read && value.is_nil()) {
        entry.word = 0;
      } else {
        // An append of a failed transaction that nobody saw never existed.
        const bool is_there = entry.kind != Access::Kind::append || log.happened(id);
        std::uint32_t number = numbers.get(entry.object, value);
        if (number == 0 && is_there) {
          number = objects_[entry.object].count++;
          further.push_back({.object = entry.object, .number = number, .value = value});
          if (entry.kind != Access::Kind::append) numbers.at(entry.object, value) = number;
        }
        entry.word = number == 0 ? no_version : number;
      }
    }
  }
  return further;
}

void Versions::number_read_list(const TransactionLog& log, const ValueNumbers& numbers, Entry& entry) const {
  const auto reading = TransactionLog::Reading::of(entry.word);
  entry.word = reading.length;
  if (reading.list == 0) return;
  // This list contradicts the others, but its last element still tells which transaction was seen.
  const std::vector<Atom>& list = log.other_lists(entry.object)[reading.list - 1];
  const bool is_kept = reading.length > 0 && reading.length <= list.size();
  const std::uint32_t number = is_kept ? numbers.get(entry.object, list[reading.length - 1]) : 0;
  entry.word = number == 0 ? no_version : number;
}

void Versions::make_room(TransactionLog& log, const std::vector<Numbered>& further) {
  Version versions = 0;
  for (Object& object : objects_) {
    object.first = object.initial = versions;
    versions += object.count;
  }
  writers_.assign(versions, nobody);
  values_.assign(versions, Atom());
  replaced_.assign(versions, false);
  for (ObjectId id = 0; id < log.objects(); ++id) {
    const std::vector<Atom>& list = log.list(id);
    std::copy(list.begin(), list.end(), values_.begin() + objects_[id].first + 1);
  }
  for (const Numbered& one : further) values_[objects_[one.object].first + one.number] = one.value;
  log.forget_lists();
}

void Versions::collect_writers(TransactionLog& log) {
  for (TransactionId id = 0; id < log.size(); ++id) {
    for (Entry& entry : log.entries(id)) {
      if (entry.word == no_version) continue;
      entry.word += objects_[entry.object].first;
      if (!is_read(entry.kind)) claim(log, id, entry);
    }
  }
}

void Versions::claim(const TransactionLog& log, TransactionId id, const Entry& entry) {
  TransactionId& writer = writers_[entry.word];
  if (writer != nobody && writer != id) {
    // A failed transaction is no second writer: it was tried again, or repeated an earlier attempt.
    if (!log.happened(id)) return;
    if (log.happened(writer)) {
      throw MalformedHistory(
          std::max(log.called(id), log.called(writer)),
          fmt::format(
              "this transaction and the one at event {} both write {} to one object, so reads of it are ambiguous; "
              "written values must be unique per object",
              std::min(log.called(id), log.called(writer)),
              values_[entry.word].is_integer() ? std::to_string(values_[entry.word].as_integer()) : "the same value"));
    }
  }
  writer = id;
  replaced_[entry.word] = !entry.external;
}

void Versions::collect_readers(const TransactionLog& log) {
  const auto each_read = [&](const auto& visit) {
    for (TransactionId id = 0; id < log.size(); ++id) {
      for (const Entry& entry : log.entries(id)) {
        if (is_read(entry.kind) && entry.external && entry.word != no_version) visit(id, entry.word);
      }
    }
  };
  first_reader_.assign(writers_.size() + 1, 0);
  each_read([&](TransactionId, std::uint64_t version) { ++first_reader_[version + 1]; });
  for (std::size_t v = 1; v < first_reader_.size(); ++v) first_reader_[v] += first_reader_[v - 1];
  readers_.resize(first_reader_.back());
  // Filling moves each start forward to where the next one begins; afterwards all are moved back.
  each_read([&](TransactionId id, std::uint64_t version) { readers_[first_reader_[version]++] = id; });
  for (std::size_t v = first_reader_.size() - 1; v > 0; --v) first_reader_[v] = first_reader_[v - 1];
  first_reader_[0] = 0;
}

void Versions::explain_unwritten(TransactionLog& log, bool others_wrote_too) {
  for (ObjectId id = 0; id < objects_.size(); ++id) {
    Object& object = objects_[id];
    if (object.ordered > 1 || object.count == 1) continue;  // a list, or an object that was never written or seen
    std::vector<Version> unwritten;
    for (Version version = object.first + 1; version < object.end(); ++version) {
      if (writers_[version] == nobody) unwritten.push_back(version);
    }
    if (unwritten.size() == 1 && readers(object.first).empty() && !others_wrote_too) {
      object.initial = unwritten.front();
    } else if (others_wrote_too || !log.is_register(id)) {
      for (const Version version : unwritten) writers_[version] = log.add_unrecorded(id, version);
    }
  }
}

}  // namespace ordeal::checker
