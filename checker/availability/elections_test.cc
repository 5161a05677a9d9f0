// The availability check on simulated clusters: five servers that elect as Raft does, with short and with long
// timeouts, under faults as dense as a swarm draws them.

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "checker/availability/availability_check.h"
#include "checker/testing/sample_size.h"

namespace ordeal::checker {
namespace {

using std::chrono::milliseconds;

constexpr int nodes = 5, clients = 10;
constexpr milliseconds tick{10}, request_timeout{1000}, length{60'000};

struct Weather {
  milliseconds interval, least, most;  // between faults, and how long each lasts
  int at_once;
};

// A simulated cluster; all times are simulated ones.
class Play {
 public:
  Play(std::uint32_t seed, milliseconds election, std::optional<milliseconds> dies_at)
      : random_(seed), election_(election), dies_at_(dies_at) {
    for (int node = 0; node < nodes; ++node) names_.push_back("n" + std::to_string(node + 1));
    for (int i = 0; i < clients; ++i) call(i);
  }

  Finding under(const Weather& weather) {
    AvailabilityCheck check({.nodes = names_, .within = std::chrono::seconds(10)});
    check_ = &check;
    check.begin(milliseconds(0));
    milliseconds next_fault = between(milliseconds(0), 2 * weather.interval);
    for (; now_ < length; now_ += tick) {
      heal();
      if (now_ >= next_fault) {
        next_fault = now_ + between(milliseconds(0), 2 * weather.interval);
        if (static_cast<int>(faults_.size()) < weather.at_once) strike(between(weather.least, weather.most));
      }
      elect();
      ask();
    }
    check.end(length);
    return check.finding();
  }

 private:
  struct Fault {
    std::int64_t id;
    milliseconds until;
    std::vector<int> struck;
  };

  milliseconds between(milliseconds least, milliseconds most) {
    return least + milliseconds(random_() % static_cast<std::uint32_t>((most - least).count() + 1));
  }
  bool up(int node) const {
    return std::ranges::none_of(faults_, [&](const Fault& one) { return std::ranges::count(one.struck, node) > 0; });
  }
  bool majority_up() const {
    int count = 0;
    for (int node = 0; node < nodes; ++node) count += up(node) ? 1 : 0;
    return count > nodes / 2;
  }
  bool serves() const { return leader_ >= 0 && up(leader_) && majority_up() && !(dies_at_ && now_ >= *dies_at_); }

  void record(const Fault& fault, const std::string& phase, Map affects) {
    check_->observe(
        {.time = now_,
         .process = nemesis_process,
         .type = EventType::info,
         .f = "pause",
         .value = Map{{"id", fault.id}, {"phase", phase}, {"fault", "pause"}, {"affects", std::move(affects)}}});
  }

  // A fault hits one server, two, the leader, or all.
  void strike(milliseconds lasting) {
    Fault fault{.id = ++last_id_, .until = now_ + lasting, .struck = {}};
    std::vector<int> order{0, 1, 2, 3, 4};
    std::ranges::shuffle(order, random_);
    if (leader_ >= 0 && random_() % 3 == 0) std::swap(*std::ranges::find(order, leader_), order.front());
    const std::uint32_t kind = random_() % 8;
    order.resize(kind == 0 ? 5 : kind < 3 ? 2 : 1);
    fault.struck = order;
    List struck;
    for (const int node : order) struck.emplace_back(names_[static_cast<std::size_t>(node)]);
    record(fault, "injected", {{"nodes", struck}});
    faults_.push_back(std::move(fault));
  }

  void heal() {
    for (const Fault& fault : faults_) {
      if (fault.until > now_) continue;
      record(fault, "healed", {});
      for (const int node : fault.struck)
        patience_.at(static_cast<std::size_t>(node)) = now_ + between(election_, 2 * election_);
    }
    std::erase_if(faults_, [&](const Fault& fault) { return fault.until <= now_; });
  }

  void elect() {
    const bool leads = leader_ >= 0 && up(leader_);
    for (int node = 0; node < nodes; ++node) {
      milliseconds& patience = patience_.at(static_cast<std::size_t>(node));
      if (!up(node) || (!leads && now_ < patience)) continue;
      patience = now_ + between(election_, 2 * election_);
      if (leads) continue;
      // One of five elections ends in a split vote.
      if (majority_up() && random_() % 5 != 0) leader_ = node;
      return;
    }
  }

  void call(int client) {
    called_.at(static_cast<std::size_t>(client)) = now_;
    process_.at(static_cast<std::size_t>(client)) = ++last_process_;
    pending_.push_back(client);
  }

  void tell(int client, EventType type) {
    check_->observe(
        {.time = now_, .process = process_.at(static_cast<std::size_t>(client)), .type = type, .f = "write"});
  }

  void ask() {
    for (int client = 0; client < clients; ++client) {
      milliseconds& called = called_.at(static_cast<std::size_t>(client));
      if (std::erase(pending_, client) > 0) tell(client, EventType::invoke);
      const bool over = now_ - called >= request_timeout;
      if (!over && !(serves() && now_ - called >= 5 * tick)) continue;
      tell(client, over ? EventType::info : EventType::ok);
      call(client);
    }
  }

  std::mt19937 random_;
  const milliseconds election_;
  const std::optional<milliseconds> dies_at_;
  std::vector<std::string> names_;
  AvailabilityCheck* check_ = nullptr;
  milliseconds now_{0};
  std::vector<Fault> faults_;
  std::int64_t last_id_ = 0;
  Process last_process_ = 0;
  int leader_ = 0;
  std::array<milliseconds, nodes> patience_{};
  std::array<milliseconds, clients> called_{};
  std::array<Process, clients> process_{};
  std::vector<int> pending_;
};

const std::vector<Weather> weathers{
    {milliseconds(300), milliseconds(200), milliseconds(2000), 3},
    {milliseconds(700), milliseconds(500), milliseconds(4000), 2},
    {milliseconds(2000), milliseconds(1000), milliseconds(8000), 3},
    {milliseconds(4000), milliseconds(1000), milliseconds(6000), 2},
    {milliseconds(1000), milliseconds(4000), milliseconds(20000), 2},
};

TEST(Elections, ACorrectClusterIsNeverBlamedHoweverSlowlyItElects) {
  for (const milliseconds election : {milliseconds(150), milliseconds(1000), milliseconds(2000), milliseconds(3000)}) {
    for (std::size_t weather = 0; weather < weathers.size(); ++weather) {
      for (std::uint32_t seed = 0; seed < sample_size(20U); ++seed) {
        const Finding finding = Play(seed, election, {}).under(weathers[weather]);
        EXPECT_NE(finding.verdict, Verdict::unavailable) << "timeout " << election.count() << " ms, weather " << weather
                                                         << ", seed " << seed << ": " << finding.summary;
      }
    }
  }
}

TEST(Elections, AClusterThatIsDeadFor45SecondsIsNeverGreen) {
  for (std::size_t weather = 0; weather < weathers.size(); ++weather) {
    for (std::uint32_t seed = 0; seed < sample_size(20U); ++seed) {
      const Finding finding = Play(seed, milliseconds(150), milliseconds(15'000)).under(weathers[weather]);
      EXPECT_NE(finding.verdict, Verdict::valid)
          << "weather " << weather << ", seed " << seed << ": " << finding.summary;
    }
  }
}

}  // namespace
}  // namespace ordeal::checker
