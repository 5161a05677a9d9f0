#include "target-raftd/daemon/flags.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <charconv>
#include <cstdint>

namespace raftd::daemon {
namespace {

using std::chrono::milliseconds;

constexpr const char* footer = R"(
Example: one of three servers, on one machine
  raftd --id 1 --cluster 1=127.0.0.1:7101,2=127.0.0.1:7102,3=127.0.0.1:7103 \
        --client-address 127.0.0.1:8101 --data /tmp/raftd-1
  curl -X PUT -d '{"value":"hello"}' http://127.0.0.1:8101/kv/greeting
)";

struct BadFlag {
  std::string message;
};

milliseconds parse_duration(const std::string& flag, const std::string& text) {
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const std::string_view unit(end, static_cast<std::size_t>(text.data() + text.size() - end));
  if (error != std::errc{} || number == 0 || number > 3'600'000 || (unit != "ms" && unit != "s")) {
    throw BadFlag{fmt::format("{}: \"{}\" is not a duration; use a value such as 50ms or 5s", flag, text)};
  }
  return unit == "s" ? milliseconds(std::chrono::seconds(number)) : milliseconds(number);
}

std::uint64_t parse_size(const std::string& flag, const std::string& text) {
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const std::string_view unit(end, static_cast<std::size_t>(text.data() + text.size() - end));
  const int shift = unit == "KiB" ? 10 : unit == "MiB" ? 20 : unit == "GiB" ? 30 : -1;
  if (error != std::errc{} || number == 0 || shift < 0) {
    throw BadFlag{fmt::format("{}: \"{}\" is not a size; use a value such as 512KiB, 64MiB or 1GiB", flag, text)};
  }
  return std::uint64_t{number} << shift;
}

net::Address parse_address(const std::string& flag, const std::string& text) {
  const auto address = net::parse_address(text);
  if (!address) throw BadFlag{fmt::format("{}: \"{}\" is not an address; use HOST:PORT", flag, text)};
  return *address;
}

std::map<raft::NodeId, net::Address> parse_cluster(const std::string& text) {
  std::map<raft::NodeId, net::Address> cluster;
  std::size_t start = 0;
  while (start <= text.size()) {
    const std::size_t end = std::min(text.find(',', start), text.size());
    const std::string member = text.substr(start, end - start);
    start = end + 1;
    raft::NodeId id = 0;
    const auto [stop, error] = std::from_chars(member.data(), member.data() + member.size(), id);
    const auto at = static_cast<std::size_t>(stop - member.data());
    if (error != std::errc{} || id == 0 || at >= member.size() || member[at] != '=') {
      throw BadFlag{
          fmt::format("--cluster: invalid member \"{}\"; use ID=HOST:PORT with a positive integer ID", member)};
    }
    if (!cluster.emplace(id, parse_address("--cluster", member.substr(at + 1))).second) {
      throw BadFlag{fmt::format("--cluster: server {} is listed twice; give every server a unique ID", id)};
    }
  }
  return cluster;
}

void check_addresses(const Flags& flags) {
  for (auto one = flags.cluster.begin(); one != flags.cluster.end(); ++one) {
    const auto other = std::find_if(std::next(one), flags.cluster.end(),
                                    [&](const auto& later) { return later.second == one->second; });
    if (other != flags.cluster.end()) {
      throw BadFlag{
          fmt::format("--cluster: servers {} and {} have the same address, {}; give every server a unique address",
                      one->first, other->first, net::to_string(one->second))};
    }
  }
}

void check(const Flags& flags) {
  // The member list of a running cluster may still name a server that was replaced.
  if (!flags.join) check_addresses(flags);
  if (!flags.cluster.contains(flags.id)) {
    throw BadFlag{fmt::format("--id: server {} is not in --cluster; add it to --cluster or correct the ID", flags.id)};
  }
  const auto outside =
      std::ranges::find_if(flags.learners, [&](raft::NodeId id) { return !flags.cluster.contains(id); });
  if (outside != flags.learners.end()) {
    throw BadFlag{fmt::format(
        "--learners: server {} is not in --cluster; add it to --cluster or remove it from --learners", *outside)};
  }
  if (flags.learners.size() == flags.cluster.size()) {
    throw BadFlag{"--learners: the cluster would have no voter; remove at least one server from --learners"};
  }
  if (flags.election_timeout < 2 * flags.heartbeat) {
    throw BadFlag{
        fmt::format("--election-timeout: {} ms is less than two heartbeats of {} ms; increase it or lower --heartbeat",
                    flags.election_timeout.count(), flags.heartbeat.count())};
  }
  if (flags.cluster_name.empty() || flags.cluster_name.size() > 128) {
    throw BadFlag{"--cluster-name: the name must be 1 to 128 bytes long"};
  }
}

// The flags as they stand on the command line, before they are parsed.
struct Texts {
  std::string cluster;
  std::string client_address;
  std::string heartbeat = "50ms";
  std::string election_timeout = "300ms";
  std::string deadline = "5s";
  std::string snapshot_bytes = "64MiB";
};

void add_server_options(CLI::App& app, Flags& flags, Texts& texts) {
  app.add_option("--id", flags.id, "ID of this server, as listed in --cluster")->required();
  app.add_option("--cluster", texts.cluster,
                 "Peer addresses of all servers, as ID=HOST:PORT,... (use the same list on every server)")
      ->required();
  app.add_flag("--join", flags.join,
               "Wait to be added to an existing cluster instead of bootstrapping; --cluster must list its servers and "
               "this server");
  app.add_flag("--force-rejoin", flags.force_rejoin,
               "Rejoin under the same ID after the data directory was lost (unsafe: acknowledged writes can be lost)");
  app.add_option("--learners", flags.learners, "IDs of the non-voting members of a new cluster, as ID,...")
      ->delimiter(',');
  app.add_option("--cluster-name", flags.cluster_name, "Cluster name; peers with a different name are rejected")
      ->capture_default_str();
  app.add_option("--client-address", texts.client_address, "Listen address of the HTTP client API, as HOST:PORT")
      ->required();
  app.add_option("--data", flags.data, "Data directory (created if missing)")->required();
  app.add_option("--log-level", flags.log_level, "Minimum level of messages logged to standard error")
      ->check(CLI::IsMember({"trace", "debug", "info", "warning", "error"}))
      ->capture_default_str();
}

void add_protocol_options(CLI::App& app, Flags& flags, Texts& texts) {
  app.add_option("--heartbeat", texts.heartbeat, "Heartbeat interval of the leader")->capture_default_str();
  app.add_option("--election-timeout", texts.election_timeout,
                 "Minimum election timeout; the actual timeout is random, up to twice this value")
      ->capture_default_str();
  app.add_option("--deadline", texts.deadline, "Timeout for client requests")->capture_default_str();
  app.add_option("--lease-drift", flags.lease_drift,
                 "Clock drift that leases tolerate, as a percentage of the election timeout")
      ->check(CLI::Range(0, 90))
      ->capture_default_str();
  app.add_flag("--events", flags.events, "Print Raft events as JSON lines on standard output");
  app.add_flag("!--no-lease", flags.lease, "Disable leases: read=lease behaves like read=linearizable");
  app.add_flag("!--no-pre-vote", flags.pre_vote, "Disable the pre-vote phase of elections");
  app.add_flag("!--no-check-quorum", flags.check_quorum,
               "Do not step down as leader after losing contact with the majority (implies --no-lease)");
  app.add_option("--snapshot-entries", flags.snapshot_entries, "Take a snapshot after this many applied entries")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 40))
      ->capture_default_str();
  app.add_option("--snapshot-bytes", texts.snapshot_bytes, "Take a snapshot after this many bytes of applied entries")
      ->capture_default_str();
  app.add_option("--log-tail", flags.log_tail, "Number of entries to keep before a snapshot, for slow followers")
      ->capture_default_str();
}

}  // namespace

std::variant<Flags, ExitNow> parse_flags(int count, const char* const* arguments) {
  Flags flags;
  Texts texts;
  CLI::App app("raftd: a replicated key-value store based on Raft. Run one process per server.", "raftd");
  app.set_version_flag("--version", "raftd " RAFTD_VERSION);
  app.footer(footer);
  add_server_options(app, flags, texts);
  add_protocol_options(app, flags, texts);
  try {
    app.parse(count, arguments);
    flags.cluster = parse_cluster(texts.cluster);
    flags.client_address = parse_address("--client-address", texts.client_address);
    flags.heartbeat = parse_duration("--heartbeat", texts.heartbeat);
    flags.election_timeout = parse_duration("--election-timeout", texts.election_timeout);
    flags.deadline = parse_duration("--deadline", texts.deadline);
    flags.snapshot_bytes = parse_size("--snapshot-bytes", texts.snapshot_bytes);
    flags.lease = flags.lease && flags.check_quorum;
    check(flags);
  } catch (const CLI::CallForHelp&) {
    return ExitNow{.code = 0, .text = app.help()};
  } catch (const CLI::CallForVersion& version) {
    return ExitNow{.code = 0, .text = std::string(version.what()) + "\n"};
  } catch (const CLI::ParseError& error) {
    return ExitNow{.code = 2, .text = fmt::format("raftd: {}\nRun raftd --help for a list of flags.\n", error.what())};
  } catch (const BadFlag& error) {
    return ExitNow{.code = 2, .text = fmt::format("raftd: {}\nRun raftd --help for a list of flags.\n", error.message)};
  }
  return flags;
}

}  // namespace raftd::daemon
