#include "target-raftd/bench/flags.h"

#include <CLI/CLI.hpp>
#include <map>

namespace raftd::bench {
namespace {

constexpr const char* footer = R"(
Starts three servers of each system on this machine, with default settings and data directories on the same disk. Both
systems call fdatasync before they acknowledge a write. Each client has one keep-alive HTTP connection and one request
in flight. The systems are measured in short alternating rounds, and every figure is the median over the rounds.
etcd is accessed through its JSON gateway. To install it on Debian: apt-get install etcd-server

Examples:
  raftd-bench                                     Run the full comparison
  raftd-bench --systems raftd --clients 16 --seconds 10 --rounds 1
  raftd-bench --failover 50                       Measure failover time
)";

std::chrono::milliseconds seconds(double count) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::duration<double>(count));
}

}  // namespace

std::variant<Flags, ExitNow> parse_flags(int count, const char* const* arguments) {
  Flags flags;
  double duration = 2;
  double warm_up = 0.5;
  CLI::App app("Benchmark raftd against etcd on this machine.", "raftd-bench");
  app.footer(footer);
  const std::map<std::string, System> systems = {{"raftd", System::raftd}, {"etcd", System::etcd}};
  const std::map<std::string, Operation> operations = {{"write", Operation::write}, {"read", Operation::read}};
  const std::map<std::string, Mode> modes = {{"leader", Mode::leader}, {"spread", Mode::spread}};
  app.add_option("--systems", flags.systems, "Systems to measure (default: both)")
      ->delimiter(',')
      ->transform(CLI::CheckedTransformer(systems).description("{raftd,etcd}"));
  app.add_option("--clients", flags.clients, "Client counts to measure (default: 1,16,256)")
      ->delimiter(',')
      ->check(CLI::Range(1, 10'000));
  app.add_option("--operations", flags.operations, "Operations to measure; reads are linearizable (default: both)")
      ->delimiter(',')
      ->transform(CLI::CheckedTransformer(operations).description("{write,read}"));
  app.add_option("--seconds", duration, "Duration of one round in seconds (default: 2)")
      ->check(CLI::Range(0.01, 3600.0));
  app.add_option("--warm-up", warm_up, "Warm-up before each round in seconds (default: 0.5)")
      ->check(CLI::Range(0.0, 3600.0));
  app.add_option("--rounds", flags.rounds, "Rounds per system, operation and client count (default: 5)")
      ->check(CLI::Range(1, 10'000));
  app.add_option("--value-bytes", flags.value_bytes, "Value size in bytes (default: 128)")
      ->check(CLI::Range(1, 100'000));
  app.add_option("--keys", flags.keys, "Number of distinct keys (default: 1000)")->check(CLI::Range(1, 1'000'000));
  app.add_option("--mode", flags.mode,
                 "Connect clients to the leader, or spread them over all servers (default: leader)")
      ->transform(CLI::CheckedTransformer(modes).description("{leader,spread}"));
  app.add_option("--failover", flags.failovers,
                 "Kill the leader this many times and measure the time until the next acknowledged write")
      ->check(CLI::Range(1, 10'000));
  app.add_flag("--json", flags.json, "Print one JSON object instead of a table");
  app.add_option("--dir", flags.folder, "Keep the servers' data in this directory (default: a temporary directory)");
  app.add_option("--raftd", flags.raftd, "Path of the raftd binary (default: next to raftd-bench)");
  app.add_option("--etcd", flags.etcd, "Path of the etcd binary (default: etcd on PATH)");
  app.add_option("--raftd-flag", flags.raftd_flags, "Extra argument for every raftd server (repeatable)");
  try {
    app.parse(count, arguments);
  } catch (const CLI::CallForHelp&) {
    return ExitNow{.code = 0, .text = app.help()};
  } catch (const CLI::ParseError& error) {
    return ExitNow{
        .code = 2,
        .text = std::string("raftd-bench: ") + error.what() + "\nRun raftd-bench --help for a list of flags.\n"};
  }
  flags.duration = seconds(duration);
  flags.warm_up = seconds(warm_up);
  return flags;
}

}  // namespace raftd::bench
