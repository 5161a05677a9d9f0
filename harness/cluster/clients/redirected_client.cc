#include "harness/cluster/clients/redirected_client.h"

#include <algorithm>
#include <cassert>
#include <cctype>
#include <utility>

#include "harness/cluster/adapter/adapter.h"

namespace ordeal::harness {
namespace {

constexpr int most_redirections = 3;

bool is_of_a_name(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_';
}

// Whether `name` occurs in the text, and not as a part of a longer name or address.
bool stands_in(std::string_view text, std::string_view name) {
  if (name.empty()) return false;
  for (std::size_t at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
    const std::size_t end = at + name.size();
    // A dot continues an address (7.10 in "7.10.77"), but not at the end of a sentence.
    const auto goes_on = [&](std::size_t dot, std::size_t beyond) {
      return dot < text.size() && text[dot] == '.' && beyond < text.size() &&
             std::isdigit(static_cast<unsigned char>(text[beyond])) != 0;
    };
    const bool begins = at == 0 || (!is_of_a_name(text[at - 1]) && (at < 2 || !goes_on(at - 1, at - 2)));
    const bool ends = end == text.size() || (!is_of_a_name(text[end]) && !goes_on(end, end + 1));
    if (begins && ends) return true;
  }
  return false;
}

std::string_view host_of(std::string_view endpoint) {
  return endpoint.substr(0, endpoint.rfind(':'));
}

}  // namespace

const NodePlace* node_named_in(std::string_view text, const std::vector<NodePlace>& nodes, const std::string& asked) {
  const auto endpoint = [&](const NodePlace& node) { return stands_in(text, node.endpoint); };
  const auto port = [&](const NodePlace& node) {
    return std::ranges::any_of(node.ports, [&](const std::string& own) { return stands_in(text, own); });
  };
  const auto host = [&](const NodePlace& node) { return stands_in(text, host_of(node.endpoint)); };
  const auto name = [&](const NodePlace& node) { return stands_in(text, node.node); };
  const auto the_only_one = [&](auto is_named) -> const NodePlace* {
    const NodePlace* found = nullptr;
    for (const NodePlace& node : nodes) {
      if (node.node == asked || !is_named(node)) continue;
      if (found != nullptr) return nullptr;
      found = &node;
    }
    return found;
  };
  if (const NodePlace* found = the_only_one(endpoint)) return found;
  if (const NodePlace* found = the_only_one(port)) return found;
  if (const NodePlace* found = the_only_one(host)) return found;
  return the_only_one(name);
}

RedirectedClient::RedirectedClient(ClientOptions options, boost::asio::io_context& io, Make make)
    : options_(std::move(options)), io_(io), make_(make) {
  assert(options_.client.guide);
  client_of({.node = options_.node, .endpoint = options_.address});  // throws if the address is invalid
}

Client& RedirectedClient::client_of(const NodePlace& node) {
  std::unique_ptr<Client>& client = clients_[node.node];
  if (!client) {
    ClientOptions there = options_;
    there.node = node.node;
    there.address = node.endpoint;
    client = make_(there, io_);
  }
  return *client;
}

const NodePlace* RedirectedClient::leader_by(const std::string& hint, const std::string& asked) const {
  const ClusterGuide& guide = *options_.client.guide;
  if (const NodePlace* named = node_named_in(hint, guide.nodes, asked)) return named;
  const std::optional<std::string> leader = guide.leader ? guide.leader() : std::nullopt;
  if (!leader || *leader == asked) return nullptr;
  const auto found = std::ranges::find(guide.nodes, *leader, &NodePlace::node);
  return found == guide.nodes.end() ? nullptr : &*found;
}

void RedirectedClient::report(const Client& client, const workloads::Operation& operation,
                              const Outcome& outcome) const {
  const ClusterGuide& guide = *options_.client.guide;
  if (outcome.error == not_leader && guide.on_not_leader) {
    const NodePlace* named = node_named_in(client.leader_hint(), guide.nodes, asked_);
    guide.on_not_leader(asked_, named != nullptr ? named->node : "");
  }
  const bool writes = operation.f == "write" || operation.f == "cas";
  if (writes && outcome.type == checker::EventType::ok && guide.on_write_accepted) guide.on_write_accepted(asked_);
}

bool RedirectedClient::does_itself(const std::string& f) const {
  return options_.client.running && options_.client.running->does_itself(f);
}

boost::asio::awaitable<Outcome> RedirectedClient::request(const workloads::Operation& operation,
                                                          std::chrono::nanoseconds timeout) {
  const auto end = std::chrono::steady_clock::now() + timeout;
  asked_ = options_.node;
  Client* client = &client_of({.node = options_.node, .endpoint = options_.address});
  Outcome outcome = co_await client->invoke(operation, timeout);
  report(*client, operation, outcome);
  for (int i = 0; i < most_redirections && outcome.error == not_leader; ++i) {
    const std::string hint = client->leader_hint();
    const NodePlace* next = leader_by(hint, asked_);
    const std::chrono::nanoseconds left = end - std::chrono::steady_clock::now();
    if (next == nullptr || left.count() <= 0) break;
    asked_ = next->node;
    client = &client_of(*next);
    client->redirected_by(hint);
    outcome = co_await client->invoke(operation, left);
    report(*client, operation, outcome);
  }
  co_return outcome;
}

}  // namespace ordeal::harness
