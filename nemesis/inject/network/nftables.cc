// A firewall in a table of nf_tables, with one chain per action. In the syntax of nft, fault 7 may add:
//
//   chain drop {  ip saddr 10.77.0.2 counter   labelled "7 10.77.0.2", at the front
//                 ip saddr 10.77.0.2 drop      labelled "7 ", at the end  }
//
// Rules are found again by their labels. The chains stay until the namespace ends, because the kernel discards all
// queued packets when a chain is unhooked.
//
// The counters of link_counters.h have a second table, whose chains come before and after those of the faults.

#include <arpa/inet.h>
#include <endian.h>
#include <fmt/format.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/xt_NFQUEUE.h>

#include <array>
#include <stdexcept>
#include <string_view>
#include <system_error>

#include "nemesis/inject/network/firewall.h"
#include "nemesis/inject/network/link_counters.h"
#include "nemesis/inject/network/namespace_visit.h"
#include "nemesis/inject/network/relay.h"
#include "nemesis/inject/network/simulated_network.h"
#include "os/log.h"
#include "os/netlink.h"

namespace ordeal::nemesis {
namespace {

struct HookedChain {
  const char* name;
  int hook, priority;
};
// By RuleSet::Action, at the priorities of the tables mangle and filter.
constexpr std::array<HookedChain, 3> hooked_chains{
    {{"watch", NF_INET_PRE_ROUTING, -150}, {"impair", NF_INET_LOCAL_IN, -150}, {"drop", NF_INET_LOCAL_IN, 0}}};

const char* chain_of(const RuleSet& rules) {
  return hooked_chains.at(static_cast<std::size_t>(rules.action)).name;
}

using NumberAttributes = std::initializer_list<std::pair<std::uint16_t, int>>;

void put_numbers(nlmsghdr* request, NumberAttributes numbers) {
  for (const auto& [type, value] : numbers) mnl_attr_put_u32(request, type, htonl(static_cast<std::uint32_t>(value)));
}

void put_expression(nlmsghdr* rule, const char* name, NumberAttributes numbers,
                    const std::function<void()>& more = {}) {
  os::nest(rule, NFTA_LIST_ELEM, [&] {
    mnl_attr_put_strz(rule, NFTA_EXPR_NAME, name);
    os::nest(rule, NFTA_EXPR_DATA, [&] {
      put_numbers(rule, numbers);
      if (more) more();
    });
  });
}

// A condition loads a value into a register, and ends the rule unless the comparison holds.
void put_comparison(nlmsghdr* rule, int comparison, auto value) {
  put_expression(rule, "cmp", {{NFTA_CMP_SREG, NFT_REG_1}, {NFTA_CMP_OP, comparison}}, [&] {
    os::nest(rule, NFTA_CMP_DATA, [&] { mnl_attr_put(rule, NFTA_DATA_VALUE, sizeof value, &value); });
  });
}

void require_metadata(nlmsghdr* rule, int key, int comparison, auto value) {
  put_expression(rule, "meta", {{NFTA_META_DREG, NFT_REG_1}, {NFTA_META_KEY, key}});
  put_comparison(rule, comparison, value);
}

void load_header_field(nlmsghdr* rule, int header, int offset, int length) {
  put_expression(rule, "payload",
                 {{NFTA_PAYLOAD_DREG, NFT_REG_1},
                  {NFTA_PAYLOAD_BASE, header},
                  {NFTA_PAYLOAD_OFFSET, offset},
                  {NFTA_PAYLOAD_LEN, length}});
}

void require_header_field(nlmsghdr* rule, int header, int offset, auto value) {
  load_header_field(rule, header, offset, sizeof value);
  put_comparison(rule, NFT_CMP_EQ, value);
}

void put_match(nlmsghdr* rule, const PacketMatch& match) {
  constexpr int source_address = 12, source_port = 0, destination_port = 2;  // offsets in the IP and TCP headers
  if (!match.source.empty())
    require_header_field(rule, NFT_PAYLOAD_NETWORK_HEADER, source_address, inet_addr(match.source.c_str()));
  if (match.from_port || match.to_port) require_metadata(rule, NFT_META_L4PROTO, NFT_CMP_EQ, std::uint8_t{IPPROTO_TCP});
  if (match.from_port) require_header_field(rule, NFT_PAYLOAD_TRANSPORT_HEADER, source_port, htons(*match.from_port));
  if (match.to_port) require_header_field(rule, NFT_PAYLOAD_TRANSPORT_HEADER, destination_port, htons(*match.to_port));
}

void put_verdict(nlmsghdr* rule, int verdict) {
  put_expression(rule, "immediate", {{NFTA_IMMEDIATE_DREG, NFT_REG_VERDICT}}, [&] {
    os::nest(rule, NFTA_IMMEDIATE_DATA,
             [&] { os::nest(rule, NFTA_DATA_VERDICT, [&] { put_numbers(rule, {{NFTA_VERDICT_CODE, verdict}}); }); });
  });
}

// Uses the NFQUEUE target of iptables, since some kernels lack the native `queue` expression.
void put_queue(nlmsghdr* rule, std::uint16_t queue) {
  constexpr std::uint32_t loopback = 1;
  require_metadata(rule, NFT_META_IIF, NFT_CMP_NEQ, loopback);
  put_expression(rule, "target", {{NFTA_TARGET_REV, 3}}, [&] {
    const xt_NFQ_info_v3 info{.queuenum = queue, .queues_total = 1, .flags = NFQ_FLAG_BYPASS};
    mnl_attr_put_strz(rule, NFTA_TARGET_NAME, "NFQUEUE");
    mnl_attr_put(rule, NFTA_TARGET_INFO, sizeof info, &info);
  });
}

const nlattr* rule_attribute(const nlmsghdr* rule, int type) {
  return os::find_attribute(rule, sizeof(nfgenmsg), type);
}

// The counter is the rule's last expression.
std::int64_t packets_counted_by(const nlmsghdr* rule) {
  const nlattr* counter = os::find_attribute(rule_attribute(rule, NFTA_RULE_EXPRESSIONS), NFTA_LIST_ELEM);
  const nlattr* packets = os::find_attribute(os::find_attribute(counter, NFTA_EXPR_DATA), NFTA_COUNTER_PACKETS);
  return packets == nullptr ? 0 : static_cast<std::int64_t>(be64toh(mnl_attr_get_u64(packets)));
}

// A table in the calling thread's namespace.
class NftTable {
 protected:
  explicit NftTable(const char* table) : table_(table) {}

  nlmsghdr* request(int type, int flags, const char* chain_of_rule = nullptr) {
    nlmsghdr* added = socket_.add(NFNL_SUBSYS_NFTABLES << 8 | type, flags, nfgenmsg{NFPROTO_IPV4, NFNETLINK_V0, 0});
    mnl_attr_put_strz(added, NFTA_TABLE_NAME, table_);  // equals NFTA_CHAIN_TABLE and NFTA_RULE_TABLE
    if (chain_of_rule != nullptr) mnl_attr_put_strz(added, NFTA_RULE_CHAIN, chain_of_rule);
    return added;
  }

  void transaction(const std::function<void()>& add_requests) {
    const nfgenmsg header{AF_UNSPEC, NFNETLINK_V0, htons(NFNL_SUBSYS_NFTABLES)};
    socket_.add(NFNL_MSG_BATCH_BEGIN, 0, header);
    add_requests();
    socket_.add(NFNL_MSG_BATCH_END, 0, header);
    socket_.commit("nf_tables rejected the rules");
  }

  void add_chain(const HookedChain& chain) {
    nlmsghdr* added = request(NFT_MSG_NEWCHAIN, NLM_F_CREATE);
    mnl_attr_put_strz(added, NFTA_CHAIN_NAME, chain.name);
    os::nest(added, NFTA_CHAIN_HOOK,
             [&] { put_numbers(added, {{NFTA_HOOK_HOOKNUM, chain.hook}, {NFTA_HOOK_PRIORITY, chain.priority}}); });
  }

  const char* table_;
  os::Netlink socket_{NETLINK_NETFILTER};
};

class Nftables final : public Firewall, NftTable {
 public:
  // For the calling thread's namespace. Tries every expression in a chain that no packet passes.
  Nftables() : NftTable("ordeal") {
    const int longest_transaction = 1 << 20;
    setsockopt(socket_.descriptor(), SOL_SOCKET, SO_SNDBUF, &longest_transaction, sizeof longest_transaction);
    transaction([&] {
      request(NFT_MSG_NEWTABLE, NLM_F_CREATE);
      for (const HookedChain& chain : hooked_chains) add_chain(chain);
      mnl_attr_put_strz(request(NFT_MSG_NEWCHAIN, NLM_F_CREATE), NFTA_CHAIN_NAME, "trial");
      for (const auto action : {RuleSet::Action::drop, RuleSet::Action::impair})
        add_rules("trial", {.action = action, .matches = {{.to_port = 1}}});
    });
  }

  std::string name() const override { return "nftables"; }

  void add(const RuleSet& rules) override {
    for (const PacketMatch& match : rules.matches)
      if (!match.source.empty() && inet_addr(match.source.c_str()) == INADDR_NONE)
        throw std::runtime_error(match.source + " is not an IPv4 address");
    transaction([&] { add_rules(chain_of(rules), rules); });
  }

  void remove(const RuleSet& rules) override {
    std::vector<std::uint64_t> handles;
    visit(rules, [&](const nlmsghdr* rule, const std::string&) {
      handles.push_back(mnl_attr_get_u64(rule_attribute(rule, NFTA_RULE_HANDLE)));
    });
    // A rule that was missed would let the fault outlast its healing, and the target would be blamed.
    if (handles.size() != rules.matches.size() * (rules.action == RuleSet::Action::drop ? 2 : 1))
      throw std::runtime_error("the fault's rules were changed; a node must not modify the nftables table `ordeal`");
    transaction([&] {
      for (const std::uint64_t handle : handles)
        mnl_attr_put_u64(request(NFT_MSG_DELRULE, 0, chain_of(rules)), NFTA_RULE_HANDLE, handle);
    });
  }

  std::map<std::string, std::int64_t> dropped(const RuleSet& rules) override {
    std::map<std::string, std::int64_t> packets;
    visit(rules, [&](const nlmsghdr* rule, const std::string& source) {
      if (!source.empty()) packets[source] += packets_counted_by(rule);
    });
    return packets;
  }

 private:
  void add_rules(const char* chain, const RuleSet& rules) {
    const bool drops = rules.action == RuleSet::Action::drop;
    const auto add_rule = [&](const PacketMatch& match, bool counts) {
      nlmsghdr* rule = request(NFT_MSG_NEWRULE, NLM_F_CREATE | (counts ? 0 : NLM_F_APPEND), chain);
      mnl_attr_put_strz(rule, NFTA_RULE_USERDATA,
                        fmt::format("{} {}", rules.fault, counts ? match.source : "").c_str());
      os::nest(rule, NFTA_RULE_EXPRESSIONS, [&] {
        put_match(rule, match);
        if (counts) return put_expression(rule, "counter", {});
        return drops ? put_verdict(rule, NF_DROP) : put_queue(rule, rules.queue);
      });
    };
    for (const PacketMatch& match : rules.matches) {
      if (drops) add_rule(match, /*counts=*/true);
      add_rule(match, /*counts=*/false);
    }
  }

  // Passes each installed rule of the fault, with the rest of its label.
  void visit(const RuleSet& rules, const std::function<void(const nlmsghdr*, const std::string&)>& visitor) {
    const std::string prefix = fmt::format("{} ", rules.fault);
    request(NFT_MSG_GETRULE, NLM_F_DUMP, chain_of(rules));
    socket_.commit("cannot list the rules of nf_tables", [&](const nlmsghdr* rule) {
      const nlattr* label = rule_attribute(rule, NFTA_RULE_USERDATA);
      if (label != nullptr && std::string_view(mnl_attr_get_str(label)).starts_with(prefix))
        visitor(rule, mnl_attr_get_str(label) + prefix.size());
    });
  }
};

class CountingTable : NftTable {
 public:
  explicit CountingTable(const std::vector<std::string>& sources)
      : NftTable("ordeal-counters"), counts_(sources.size()) {
    transaction([&] {
      request(NFT_MSG_NEWTABLE, NLM_F_CREATE);
      for (const HookedChain& chain : chains) {
        add_chain(chain);
        append_rule(chain, skip_icmp);
        append_rule(chain, skip_tcp_without_data);
        for (const std::string& source : sources) {
          append_rule(chain, [&](nlmsghdr* rule) {
            put_match(rule, {.source = source});
            put_expression(rule, "counter", {});
          });
        }
      }
    });
  }

  std::vector<LinkCount> read() {
    constexpr std::size_t skipping_rules = 2;
    const std::size_t links = counts_.size();
    std::vector<std::uint64_t> packets;
    std::size_t rules = 0;
    request(NFT_MSG_GETRULE, NLM_F_DUMP);
    socket_.commit("cannot list the counters of nf_tables", [&](const nlmsghdr* rule) {
      if (rules++ % (skipping_rules + links) >= skipping_rules)
        packets.push_back(static_cast<std::uint64_t>(packets_counted_by(rule)));
    });
    if (packets.size() != chains.size() * links) throw std::system_error(ENOENT, std::generic_category(), "counters");
    for (std::size_t at = 0; at < links; ++at) {
      if (packets[at] == packets[2 * links + at]) counts_[at] = {.sent = packets[at], .delivered = packets[links + at]};
    }
    return counts_;
  }

 private:
  // The kernel lists them in this order, and not atomically. The third reveals a packet that arrived meanwhile, which
  // would look like a loss in the next interval. All precede source NAT.
  static constexpr std::array<HookedChain, 3> chains{
      {{"sent", NF_INET_LOCAL_IN, -160}, {"delivered", NF_INET_LOCAL_IN, 10}, {"sent-again", NF_INET_LOCAL_IN, -161}}};

  void append_rule(const HookedChain& chain, const std::function<void(nlmsghdr*)>& fill) {
    nlmsghdr* rule = request(NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, chain.name);
    os::nest(rule, NFTA_RULE_EXPRESSIONS, [&] { fill(rule); });
  }

  static void skip_icmp(nlmsghdr* rule) {
    require_metadata(rule, NFT_META_L4PROTO, NFT_CMP_EQ, std::uint8_t{IPPROTO_ICMP});
    put_verdict(rule, NF_ACCEPT);
  }

  static void skip_tcp_without_data(nlmsghdr* rule) {
    constexpr int flags_offset = 13;
    constexpr std::uint8_t psh_or_syn = 0x0a;
    require_metadata(rule, NFT_META_L4PROTO, NFT_CMP_EQ, std::uint8_t{IPPROTO_TCP});
    load_header_field(rule, NFT_PAYLOAD_TRANSPORT_HEADER, flags_offset, 1);
    put_expression(rule, "bitwise",
                   {{NFTA_BITWISE_SREG, NFT_REG_1}, {NFTA_BITWISE_DREG, NFT_REG_1}, {NFTA_BITWISE_LEN, 1}}, [&] {
                     os::nest(rule, NFTA_BITWISE_MASK, [&] { mnl_attr_put_u8(rule, NFTA_DATA_VALUE, psh_or_syn); });
                     os::nest(rule, NFTA_BITWISE_XOR, [&] { mnl_attr_put_u8(rule, NFTA_DATA_VALUE, 0); });
                   });
    put_comparison(rule, NFT_CMP_EQ, std::uint8_t{0});
    put_verdict(rule, NF_ACCEPT);
  }

  std::vector<LinkCount> counts_;
};

}  // namespace

LinkCounters count_packets(int network_namespace, const std::vector<std::string>& sources) {
  if (simulator::guest::is_active) return simulated_counters(network_namespace, sources);
  if (Relay* const relay = Relay::active()) return relay->counters(network_namespace, sources);
  const NamespaceVisit visit(network_namespace, "the node");
  return [table = std::make_shared<CountingTable>(sources)] { return table->read(); };
}

std::unique_ptr<Firewall> sandbox_firewall(int network_namespace) {
  if (simulator::guest::is_active) return simulated_firewall(network_namespace);
  if (Relay* const relay = Relay::active()) return relay->firewall(network_namespace);
  try {
    if (chosen_firewall != FirewallChoice::iptables)
      return in_namespace(network_namespace, "the node", [] { return std::make_unique<Nftables>(); });
  } catch (const std::system_error& error) {
    if (chosen_firewall == FirewallChoice::nftables)
      throw std::runtime_error(fmt::format("nftables is unavailable: {}; try --firewall iptables", error.what()));
    os::log_debug("using iptables, because nftables is unavailable: {}", error.what());
  }
  return iptables_firewall(network_namespace, /*on_host=*/false);
}

}  // namespace ordeal::nemesis
