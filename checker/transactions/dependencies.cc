#include "checker/transactions/dependencies.h"

#include <algorithm>
#include <stdexcept>

namespace ordeal::checker {
namespace {

using Edge = Dependencies::Edge;
using Entry = TransactionLog::Entry;

constexpr std::uint32_t most_nodes = (1U << 29) - 1;
constexpr std::uint32_t few = 4;  // up to this many readers or writers are connected directly, without a meeting

class Builder {
 public:
  Builder(const TransactionLog& log, const Versions& versions, const RegisterOrder& order, Overwrites overwrites,
          std::vector<Edge>& edges)
      : log_(log),
        versions_(versions),
        order_(order),
        overwrites_(overwrites),
        edges_(edges),
        meeting_of_(log.objects(), nobody) {}

  void add_edges_to(TransactionId id) {
    id_ = id;
    const std::size_t begin = edges_.size();
    for (const Entry& entry : log_.entries(id)) {
      if (entry.word == no_version) continue;
      const auto version = static_cast<Version>(entry.word);
      if (entry.kind == Access::Kind::append) {
        add_before_append(entry.object, version);
      } else if (entry.kind == Access::Kind::write) {
        if (entry.external) add_before_write(entry.object, version);
      } else if (entry.external) {
        add(versions_.writer(version), Dependency::wr);
      }
    }
    // A transaction can be connected by several kinds, such as read and overwritten. One edge of each kind is kept.
    const auto less = [](const Edge& a, const Edge& b) { return a.from != b.from ? a.from < b.from : a.kind < b.kind; };
    const auto own = edges_.begin() + static_cast<std::ptrdiff_t>(begin);
    if (edges_.end() - own < 2) return;
    std::sort(own, edges_.end(), less);
    edges_.erase(std::unique(own, edges_.end(),
                             [](const Edge& a, const Edge& b) { return a.from == b.from && a.kind == b.kind; }),
                 edges_.end());
  }

  std::span<const Version> meetings() const { return meetings_; }

  void add_edges_to_meeting(Version version) {
    id_ = nobody;
    add_readers(version);
  }

 private:
  void add(std::uint32_t from, Dependency kind) {
    if (from == id_ || from == nobody || (from < log_.size() && !log_.happened(from))) return;
    edges_.push_back({.from = from & most_nodes, .kind = static_cast<std::uint32_t>(kind) & 7U});
  }
  void add_readers(Version version) {
    for (const TransactionId reader : versions_.readers(version)) add(reader, Dependency::rw);
  }

  // A version whose writer can have no edge (it failed, or is unknown) is skipped, and the one before it is used.
  bool is_seen_through(Version version) const {
    const TransactionId writer = versions_.writer(version);
    return writer == nobody || !log_.happened(writer);
  }

  void add_before_append(ObjectId id, Version version) {
    const Versions::Object& object = versions_.objects()[id];
    const bool is_ordered = version <= object.last_ordered();
    Version before = is_ordered ? version - 1 : object.last_ordered();
    if (is_ordered) {
      add_readers(before);
    } else {
      add_readers_before_unordered(id, before, object.count - object.ordered);
    }
    for (; before > object.first && is_seen_through(before); --before) add_readers(before - 1);
    add(versions_.writer(before), Dependency::ww);
  }

  // Whether the version is its writer's last one of the register. Replacing an earlier one does not order the writers.
  bool is_final(Version version) const {
    const TransactionId writer = versions_.writer(version);
    return writer != nobody && std::ranges::any_of(log_.entries(writer), [&](const Entry& entry) {
             return entry.kind == Access::Kind::write && entry.external && entry.word == version;
           });
  }

  void add_before_write(ObjectId id, Version version) {
    const Versions::Object& object = versions_.objects()[id];
    const std::span<const Version> before = order_.before(version);
    for (const Version earlier : before) {
      const std::span<const TransactionId> readers = versions_.readers(earlier);
      if (!std::binary_search(readers.begin(), readers.end(), id_) ||
          (overwrites_ == Overwrites::all && is_final(earlier))) {
        add(versions_.writer(earlier), Dependency::ww);
      }
      add_readers(earlier);
    }
    if (before.empty() && version != object.initial) add_readers_before_unordered(id, object.initial, object.count - 1);
  }

  // All readers of `version` come before all `writers` whose order is unknown.
  void add_readers_before_unordered(ObjectId id, Version version, std::uint32_t writers) {
    const std::span<const TransactionId> readers = versions_.readers(version);
    if (readers.size() < few || writers < few) {
      add_readers(version);
      return;
    }
    std::uint32_t& meeting = meeting_of_[id];
    if (meeting == nobody) {
      meeting = static_cast<std::uint32_t>(log_.size() + meetings_.size());
      meetings_.push_back(version);
      first_updater_.push_back(nobody);
    }
    if (!std::binary_search(readers.begin(), readers.end(), id_)) {
      add(meeting, Dependency::meeting);
      return;
    }
    // The updater is itself one of the readers, but must not come before itself. If there is a second such updater,
    // that is a lost update: the two come before each other, and nothing else about them matters.
    TransactionId& first = first_updater_[meeting - log_.size()];
    if (first == nobody) {
      first = id_;
      add_readers(version);
    } else {
      add(first, Dependency::rw);
    }
  }

  const TransactionLog& log_;
  const Versions& versions_;
  const RegisterOrder& order_;
  const Overwrites overwrites_;
  std::vector<Edge>& edges_;
  std::vector<std::uint32_t> meeting_of_;  // by object
  std::vector<Version> meetings_;          // the version whose readers come before each meeting
  std::vector<TransactionId> first_updater_;
  TransactionId id_ = nobody;  // the transaction to which edges are being added
};

}  // namespace

Dependencies::Dependencies(const TransactionLog& log, const Versions& versions, const RegisterOrder& order,
                           Overwrites overwrites)
    : transactions_(log.size()) {
  Builder builder(log, versions, order, overwrites, edges_);
  first_.reserve(log.size() + 1);
  edges_.reserve(log.size() * 4);
  const auto end_node = [&] { first_.push_back(static_cast<std::uint32_t>(edges_.size())); };
  end_node();
  for (TransactionId id = 0; id < log.size(); ++id) {
    if (log.happened(id)) builder.add_edges_to(id);
    end_node();
  }
  for (const Version version : builder.meetings()) {
    builder.add_edges_to_meeting(version);
    end_node();
  }
  if (size() > most_nodes) throw std::length_error("more than 500 million transactions in one history");
}

}  // namespace ordeal::checker
