#include "checker/transactions/transaction_log.h"

#include <algorithm>
#include <stdexcept>

namespace ordeal::checker {
namespace {

constexpr std::size_t most_oddities = 10'000;   // more of them tell nothing new
constexpr std::size_t most_other_lists = 1000;  // for one object

bool is_begin(std::span<const Atom> part, std::span<const Atom> whole) {
  return part.size() <= whole.size() && std::equal(part.begin(), part.end(), whole.begin());
}

// A transaction has only 29 bits for its session.
constexpr std::uint32_t most_sessions = (std::uint32_t{1} << 29) - 1;

}  // namespace

TransactionId TransactionLog::add(const TransactionTimes& times, std::span<const Access> accesses) {
  const auto id = static_cast<TransactionId>(transactions_.size());
  transactions_.push_back({.called = times.called,
                           .returned = times.outcome == EventType::info ? TransactionTimes::never : times.returned,
                           .first = static_cast<std::uint32_t>(entries_.size()),
                           .session = times.session & most_sessions,
                           .outcome = static_cast<std::uint32_t>(times.outcome) & 3U,
                           .repeats = 0});
  for (std::size_t at = 0; at < accesses.size(); ++at) {
    const Access& access = accesses[at];
    if (is_read(access.kind) && times.outcome != EventType::ok) continue;
    if (access.object >= objects_.size()) objects_.resize(std::size_t{access.object} + 1);
    Object& object = objects_[access.object];
    object.appended = object.appended || access.kind == Access::Kind::append;
    object.written = object.written || access.kind == Access::Kind::write;
    if (object.appended && object.written) {
      throw std::invalid_argument("an object is both written and appended to; it must be a register or a list");
    }
    Entry entry{.word = access.value.bits(), .object = access.object, .kind = access.kind, .external = true};
    if (access.kind == Access::Kind::read_list) entry.word = read(access.object, access.list).word();
    if (object.last_touched == id) check_own_past(id, accesses, at, entry);
    object.last_touched = id;
    entries_.push_back(entry);
  }
  return id;
}

TransactionId TransactionLog::add_unrecorded(ObjectId object, std::uint32_t version) {
  const auto id = static_cast<TransactionId>(transactions_.size());
  transactions_.push_back(
      {.called = 0,
       .returned = TransactionTimes::never,
       .first = static_cast<std::uint32_t>(entries_.size()),
       .session = (std::uint32_t{1} << 28 | static_cast<std::uint32_t>(++unrecorded_)) & most_sessions,
       .outcome = static_cast<std::uint32_t>(EventType::info),
       .repeats = 0});
  entries_.push_back({.word = version, .object = object, .kind = Access::Kind::write, .external = true});
  objects_[object].written = true;
  return id;
}

TransactionLog::Reading TransactionLog::read(ObjectId id, std::span<const Atom> list) {
  std::vector<Atom>& longest = objects_[id].list;
  const std::size_t shared = std::min(longest.size(), list.size());
  if (!std::equal(list.begin(), list.begin() + static_cast<std::ptrdiff_t>(shared), longest.begin())) {
    return read_otherwise(id, list);
  }
  if (list.size() > shared) objects_[id].list_reader = static_cast<TransactionId>(size() - 1);
  longest.insert(longest.end(), list.begin() + static_cast<std::ptrdiff_t>(shared), list.end());
  return {.length = static_cast<std::uint32_t>(list.size())};
}

// Stores a list that is no prefix of the longest one, and of which the longest one is no prefix.
TransactionLog::Reading TransactionLog::read_otherwise(ObjectId id, std::span<const Atom> list) {
  std::vector<std::vector<Atom>>& others = others_[id];
  const auto length = static_cast<std::uint32_t>(list.size());
  if (others.empty()) {
    const Object& object = objects_[id];
    const auto [here, there] = std::ranges::mismatch(list, object.list);
    oddities_.push_back({.anomaly = Anomaly::incompatible_order,
                         .object = id,
                         .transactions = {static_cast<TransactionId>(size() - 1), object.list_reader},
                         .expected = {object.list.begin(), there + 1},
                         .read = {list.begin(), here + 1}});
  }
  for (std::size_t i = 0; i < others.size(); ++i) {
    if (is_begin(list, others[i])) return {.length = length, .list = static_cast<std::uint32_t>(i) + 1};
  }
  if (others.size() < most_other_lists) {
    others.emplace_back(list.begin(), list.end());
    list_elements_ += list.size();
  }
  return {.length = length, .list = static_cast<std::uint32_t>(others.size())};
}

// Handles the access number `at`, which is not the transaction's first to this object.
void TransactionLog::check_own_past(TransactionId id, std::span<const Access> accesses, std::size_t at, Entry& entry) {
  transactions_[id].repeats = 1;
  const Access& access = accesses[at];
  if (!is_read(access.kind)) {
    // The transaction's earlier writes are replaced before anybody else may see them.
    for (Entry& earlier : entries(id)) {
      if (!is_read(earlier.kind) && earlier.object == access.object) earlier.external = false;
    }
    return;
  }
  entry.external = false;
  std::vector<Atom> expected;  // in reverse order
  bool whole = false;          // it is known what stood before the transaction's own appends
  for (std::size_t before = at; before-- > 0 && !whole;) {
    const Access& earlier = accesses[before];
    if (earlier.object != access.object) continue;
    if (earlier.kind != Access::Kind::read_list) expected.push_back(earlier.value);
    if (earlier.kind == Access::Kind::read_list) {
      expected.insert(expected.end(), earlier.list.rbegin(), earlier.list.rend());
    } else if (earlier.kind == Access::Kind::read && earlier.value.is_nil()) {
      expected.pop_back();
    }
    whole = earlier.kind != Access::Kind::append;
  }
  std::reverse(expected.begin(), expected.end());
  const std::span<const Atom> one = access.value.is_nil() ? std::span<const Atom>() : std::span(&access.value, 1);
  const std::span<const Atom> seen = access.kind == Access::Kind::read_list ? access.list : one;
  const bool right =
      whole ? std::equal(seen.begin(), seen.end(), expected.begin(), expected.end())
            : seen.size() >= expected.size() && std::equal(expected.rbegin(), expected.rend(), seen.rbegin());
  if (right) return;
  entry.external = true;  // it contains something that others wrote
  note({.anomaly = Anomaly::internal,
        .object = access.object,
        .transactions = {id},
        .expected = std::move(expected),
        .read = {seen.begin(), seen.end()}});
}

void TransactionLog::note(Oddity oddity) {
  if (oddities_.size() < most_oddities) oddities_.push_back(std::move(oddity));
}

std::span<const std::vector<Atom>> TransactionLog::other_lists(ObjectId object) const {
  const auto found = others_.find(object);
  return found == others_.end() ? std::span<const std::vector<Atom>>() : found->second;
}

std::size_t TransactionLog::bytes() const {
  return transactions_.capacity() * sizeof(Transaction) + entries_.capacity() * sizeof(Entry) +
         objects_.capacity() * sizeof(Object) + list_elements_ * sizeof(Atom);
}

void TransactionLog::forget_lists() {
  for (Object& object : objects_) object.list = {};
}

}  // namespace ordeal::checker
