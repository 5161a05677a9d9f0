#include "checker/bench/generated_transactions.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <random>
#include <stdexcept>
#include <utility>

namespace ordeal::checker {
namespace {

struct Client {
  enum class State : std::uint8_t { idle, called, done };
  State state = State::idle;
  std::uint64_t called = 0;
  std::uint64_t snapshot = 0;  // how many transactions had taken effect at its call
  bool failed = false;
  std::vector<Access> accesses = {};
};

bool writes(const Access& access) {
  return access.kind == Access::Kind::append || access.kind == Access::Kind::write;
}

std::string text(const Access& access, bool is_call) {
  const char* f = access.kind == Access::Kind::append ? "append" : access.kind == Access::Kind::write ? "w" : "r";
  std::string value = "null";
  if (access.kind == Access::Kind::read_list && !is_call) {
    value = "[";
    for (const Atom element : access.list)
      value += fmt::format("{}{}", value.size() > 1 ? "," : "", element.as_integer());
    value += "]";
  } else if (access.value.is_integer() && !(is_call && access.kind == Access::Kind::read)) {
    value = std::to_string(access.value.as_integer());
  }
  return fmt::format("[\"{}\",{},{}]", f, access.object, value);
}

}  // namespace

GeneratedTransactions::GeneratedTransactions(const TransactionLoad& load) {
  std::mt19937_64 random(load.seed);
  const auto draw = [&](std::uint64_t below) { return random() % below; };
  std::vector<ObjectId> objects;
  std::vector<std::vector<std::uint64_t>> commits;  // by object: the number of the transaction that wrote each value
  std::uint64_t committed = 0;
  const auto fresh_object = [&] {
    commits.emplace_back();
    lists_.emplace_back().reserve(load.writes_to_an_object);
    return static_cast<ObjectId>(lists_.size() - 1);
  };
  for (std::uint64_t i = 0; i < load.objects_at_once; ++i) objects.push_back(fresh_object());
  const std::uint64_t full = load.writes_to_an_object / (load.snapshots ? 4 : 1);  // with snapshots most writes fail
  bool has_lied = !load.stale;
  const auto take_effect = [&](Client& client) {
    std::vector<Access>& accesses = client.accesses;
    std::uint64_t seen = load.snapshots ? client.snapshot : committed;
    if (load.lag > 0 && std::ranges::none_of(accesses, writes)) seen -= std::min(seen, draw(load.lag + 1));
    client.failed = std::ranges::any_of(accesses, [&](const Access& access) {
      return writes(access) && !commits[access.object].empty() && commits[access.object].back() > seen;
    });
    if (client.failed) return;
    ++committed;
    for (Access& access : accesses) {
      std::vector<Atom>& held = lists_[access.object];
      std::size_t visible = held.size();
      for (const auto& by = commits[access.object]; visible > 0 && by[visible - 1] > seen && by.back() != committed;)
        --visible;
      const bool reads = !writes(access);
      // A read may only lie with a value so old that its successor had been read before.
      const bool is_stale =
          !has_lied && reads && accesses.size() == 1 && times_.size() > load.transactions / 2 && held.size() >= full;
      has_lied = has_lied || is_stale;
      if (!reads) {
        held.push_back(access.value);
        commits[access.object].push_back(committed);
      } else if (access.kind == Access::Kind::read_list) {
        access.list = {held.data(), is_stale ? 1 : visible};
      } else {
        access.value = visible == 0 ? Atom() : held[is_stale ? 0 : visible - 1];
      }
    }
  };
  std::vector<std::uint64_t> written;  // written to each object so far, or about to be
  const auto call = [&](Client& client) {
    client.accesses.clear();
    for (std::uint64_t i = 0, count = 1 + draw(load.most_accesses); i < count; ++i) {
      ObjectId& object = objects[draw(objects.size())];
      written.resize(lists_.size(), 0);
      if (draw(2) == 0) {
        client.accesses.push_back(
            {.kind = load.lists ? Access::Kind::read_list : Access::Kind::read, .object = object});
        continue;
      }
      if (written[object] == load.writes_to_an_object) {
        object = fresh_object();
        written.resize(lists_.size(), 0);
      }
      client.accesses.push_back({.kind = load.lists ? Access::Kind::append : Access::Kind::write,
                                 .object = object,
                                 .value = Atom::integer(static_cast<std::int64_t>(++written[object]))});
    }
  };
  std::vector<Client> clients(load.processes);
  const auto open = [&] {
    return std::any_of(clients.begin(), clients.end(),
                       [](const Client& one) { return one.state != Client::State::idle; });
  };
  for (std::uint64_t moment = 0; times_.size() < load.transactions || open();) {
    const std::uint64_t process = draw(clients.size());
    Client& client = clients[process];
    if (client.state == Client::State::idle) {
      if (times_.size() >= load.transactions) continue;
      call(client);
      client.called = moment++;
      client.snapshot = committed;
      client.state = Client::State::called;
    } else if (client.state == Client::State::called) {
      take_effect(client);
      client.state = Client::State::done;
    } else {
      const bool info = draw(100) < load.info_percent;
      times_.push_back({.called = client.called,
                        .returned = moment++,
                        .session = static_cast<std::uint32_t>(process),
                        .outcome = info            ? EventType::info
                                   : client.failed ? EventType::fail
                                                   : EventType::ok});
      std::move(client.accesses.begin(), client.accesses.end(), std::back_inserter(accesses_));
      first_.push_back(accesses_.size());
      client.state = Client::State::idle;
    }
  }
}

void GeneratedTransactions::write(const std::string& path) const {
  std::vector<std::pair<std::uint64_t, std::size_t>> events;
  for (std::size_t i = 0; i < size(); ++i) {
    events.emplace_back(times_[i].called, i);
    events.emplace_back(times_[i].returned, i);
  }
  std::sort(events.begin(), events.end());
  std::ofstream out(path, std::ios::binary);
  constexpr const char* types[] = {"invoke", "ok", "fail", "info"};
  std::uint64_t index = 0;
  for (const auto& [moment, i] : events) {
    const EventType type = moment == times_[i].called ? EventType::invoke : times_[i].outcome;
    std::string value;
    for (const Access& access : accesses(i)) value += (value.empty() ? "" : ",") + text(access, type != EventType::ok);
    // A process whose transaction ended without a known outcome does nothing more.
    const std::uint64_t process = times_[i].session;
    out << fmt::format("{{\"index\":{},\"process\":{},\"type\":\"{}\",\"f\":\"txn\",\"value\":[{}]}}\n", index++,
                       process, types[static_cast<std::size_t>(type)], value);
  }
  out.close();
  if (!out) throw std::runtime_error(path + ": cannot be written; check the free space and the permissions");
}

}  // namespace ordeal::checker
