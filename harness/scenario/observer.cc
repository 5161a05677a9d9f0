#include "harness/scenario/observer.h"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <charconv>
#include <cmath>

#include "checker/status/leader_claim.h"
#include "harness/cluster/leader_poller.h"
#include "harness/cluster/probe.h"
#include "harness/cluster/reported_status.h"
#include "harness/run/status_poller.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

constexpr auto answer_within = 500ms;

boost::asio::awaitable<void> ask_into(NodeQuestion question, ProbeAnswer& answer) {
  answer = co_await ask(std::move(question), answer_within);
}

}  // namespace

std::map<std::string, NodeView> Observer::look(const std::set<std::string>& nodes, bool status, bool metrics) const {
  std::vector<Endpoint> endpoints;
  std::map<std::string, NodeView> views;
  for (const std::string& node : nodes) endpoints.push_back({.node = node, .address = cluster_.endpoint(node)});
  const auto ask_for = [&](const StatusRequest& request, auto take) {
    for (const StatusAnswer& answer : ask_status(endpoints, request, answer_within, recorder_)) {
      NodeView& view = views[answer.node];
      if (answer.body.empty()) view.silent = answer.how.empty() ? "empty response" : answer.how;
      if (!answer.body.empty()) take(answer.body, view);
    }
  };
  if (status && target_.status_path.empty()) {
    for (const auto& [node, claim] : claims_of(nodes)) {
      NodeView& view = views[node];
      view.silent = claim.silent;
      view.status["role"] = claim.term ? "leader" : "follower";
      if (claim.term.value_or(0) > 0) view.status["term"] = static_cast<std::int64_t>(*claim.term);
    }
  } else if (status) {
    ask_for(status_request(target_.status_path, target_.status_reading),
            [this](const std::string& body, NodeView& view) {
              auto fields = status_fields(in_usual_words(target_.status_reading, body));
              if (!fields) return;
              view.status = std::move(*fields);
              // If the target reports no hash, nodes with the same applied index count as having the same state.
              const auto applied = view.status.find("applied_index");
              if (applied != view.status.end()) view.status.emplace("state_hash", applied->second);
            });
  }
  if (metrics) {
    ask_for({.http = {.target = target_.metrics_path}},
            [](const std::string& body, NodeView& view) { view.metrics = metric_sums(body); });
  }
  return views;
}

std::map<std::string, Observer::Claim> Observer::claims_of(const std::set<std::string>& nodes) const {
  boost::asio::io_context io{1};
  std::map<std::string, ProbeAnswer> answers;
  for (const std::string& node : nodes) {
    NodeQuestion question = cluster_.question(node, target_.leader->question);
    boost::asio::co_spawn(io, ask_into(std::move(question), answers[node]), boost::asio::detached);
  }
  io.run();
  std::map<std::string, Claim> claims;
  for (const auto& [node, answer] : answers) {
    LeaderProbe probe = *target_.leader;
    probe.equals = substitute(probe.equals, cluster_.variables(node));
    probe.matches = substitute(probe.matches, cluster_.variables(node));
    claims[node] = {.term = claimed_term(probe, answer.body), .silent = answer.status == 0 ? answer.error : ""};
  }
  return claims;
}

std::set<std::string> Observer::all_but(const std::set<std::string>& except) const {
  std::set<std::string> nodes;
  for (const std::string& node : cluster_.nodes()) {
    if (!except.contains(node)) nodes.insert(node);
  }
  return nodes;
}

std::vector<std::string> Observer::silent(const std::set<std::string>& except) const {
  std::vector<std::string> nodes;
  for (const auto& [node, claim] : claims_of(all_but(except))) {
    if (!claim.silent.empty()) nodes.push_back(node);
  }
  return nodes;
}

std::optional<std::string> Observer::leader(const std::set<std::string>& except) {
  std::optional<std::string> leader;
  std::uint64_t largest = 0;
  for (const auto& [node, claim] : claims_of(all_but(except))) {
    if (!claim.term || (leader && *claim.term <= largest)) continue;
    leader = node;
    largest = *claim.term;
  }
  if (leader && largest > recorded_term_) {
    recorded_term_ = largest;
    recorder_.record(
        checker::leader_event({.node = *leader, .leads = true, .term = static_cast<std::int64_t>(largest)}));
  }
  return leader;
}

std::optional<std::string> Observer::new_leader(const std::set<std::string>& except) {
  const std::uint64_t before = recorded_term_;
  const std::optional<std::string> found = leader(except);
  return recorded_term_ > before || recorded_term_ == 0 ? found : std::nullopt;
}

std::optional<std::map<std::string, Quantity>> status_fields(std::string_view body) {
  boost::system::error_code error;
  const boost::json::value answer = boost::json::parse(boost::json::string_view(body.data(), body.size()), error);
  if (error || !answer.is_object()) return std::nullopt;
  std::map<std::string, Quantity> fields;
  for (const auto& field : answer.get_object()) {
    const boost::json::value& value = field.value();
    if (value.is_object() || value.is_array()) continue;
    Quantity& quantity = fields[std::string(field.key())];
    if (value.is_string()) {
      quantity = std::string(value.get_string());
    } else if (value.is_int64()) {
      quantity = value.get_int64();
    } else {
      quantity = boost::json::serialize(value);
    }
  }
  return fields;
}

std::map<std::string, std::int64_t> metric_sums(std::string_view body) {
  std::map<std::string, double> sums;
  while (!body.empty()) {
    const std::size_t end = std::min(body.find('\n'), body.size());
    const std::string_view line = body.substr(0, end);
    body.remove_prefix(std::min(end + 1, body.size()));
    const std::size_t name_end = line.find_first_of("{ ");
    const std::size_t labels_end = line.rfind('}');
    if (line.empty() || line[0] == '#' || name_end == std::string_view::npos) continue;
    std::string_view value = line.substr(labels_end == std::string_view::npos ? name_end : labels_end + 1);
    value.remove_prefix(std::min(value.find_first_not_of(' '), value.size()));
    double number = 0;
    if (std::from_chars(value.data(), value.data() + value.size(), number).ec != std::errc()) continue;
    if (std::isfinite(number)) sums[std::string(line.substr(0, name_end))] += number;
  }
  std::map<std::string, std::int64_t> metrics;
  for (const auto& [name, sum] : sums) metrics[name] = static_cast<std::int64_t>(std::floor(sum));
  return metrics;
}

}  // namespace ordeal::harness
