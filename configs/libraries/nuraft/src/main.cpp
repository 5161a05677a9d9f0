// A key-value server on NuRaft. Flags have the form --NAME=VALUE, or --NAME for a switch.

#include <ctime>
#include <map>

#include "replica.hpp"

namespace {

struct Flags : std::map<std::string, std::string> {
  int integer(const std::string& name, int usual) const { return contains(name) ? std::stoi(at(name)) : usual; }
};

struct Logger : nuraft::logger {
  int get_level() override { return 4; }  // info
  void put_details(int level, const char* file, const char*, size_t line, const std::string& text) override {
    timespec now{};
    clock_gettime(CLOCK_REALTIME, &now);
    tm utc{};
    char time[32];
    std::strftime(time, sizeof time, "%FT%T", gmtime_r(&now.tv_sec, &utc));
    static constexpr const char* levels[] = {"", "FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE"};
    std::fprintf(stderr, "%s.%06ldZ %s %s:%zu %s\n", time, now.tv_nsec / 1000, levels[level], basename(file), line,
                 text.c_str());
  }
};

// --cluster is a list of ID=ADDRESS. A server that joins knows only itself until the leader contacts it.
ptr<nuraft::cluster_config> first_config(const Flags& flags) {
  auto config = cs_new<nuraft::cluster_config>();
  std::istringstream list(flags.at("cluster"));
  for (std::string item; std::getline(list, item, ',');) {
    if (flags.contains("join") && std::stoi(item) != flags.integer("id", 0)) continue;
    config->get_servers().push_back(cs_new<nuraft::srv_config>(std::stoi(item), item.substr(item.find('=') + 1)));
  }
  return config;
}

nuraft::raft_params params_of(const Flags& flags) {
  nuraft::raft_params params;
  params.election_timeout_lower_bound_ = flags.integer("election-timeout-ms", 500);
  params.election_timeout_upper_bound_ = 2 * params.election_timeout_lower_bound_;
  params.heart_beat_interval_ = params.election_timeout_lower_bound_ / 5;
  params.snapshot_distance_ = flags.integer("snapshot-entries", 5000);
  params.reserved_log_items_ = flags.integer("log-tail", params.snapshot_distance_ / 2);
  params.max_append_size_ = flags.integer("batch-entries", params.max_append_size_);
  params.max_log_gap_in_stream_ = flags.integer("stream-entries", 0);
  return params;
}

}  // namespace

int main(int argc, char** argv) {
  Flags flags;
  for (const std::string& argument : std::vector<std::string>(argv + 1, argv + argc)) {
    const size_t equals = argument.find('=');
    flags[argument.substr(0, equals).substr(2)] = argument.substr(equals + 1);
  }
  must(chdir(flags["data"].c_str()) == 0, "--data");
  const auto storage = cs_new<Storage>(flags.integer("id", 0), first_config(flags));
  const auto machine = cs_new<Machine>(storage->log);

  // By default, NuRaft exits after 20 pre-votes that a partition has blocked.
  nuraft::raft_server::limits limits;
  limits.busy_connection_limit_ = 0;
  nuraft::raft_server::set_raft_limits(limits);

  ptr<nuraft::logger> logger = cs_new<Logger>();
  nuraft::asio_service::options network;
  network.thread_pool_size_ = 4;
  network.streaming_mode_ = flags.contains("stream-entries");
  const auto service = cs_new<nuraft::asio_service>(network, logger);
  const auto listener = service->create_rpc_listener(7100, logger);
  must(listener != nullptr, "listen");

  nuraft::raft_server::init_options options;
  options.start_server_in_constructor_ = false;
  const auto replica =
      cs_new<Replica>(new nuraft::context(storage, machine, listener, logger, service, service, params_of(flags)),
                      options, machine, flags.contains("commit-own-term"));
  replica->start_server(/*skip_initial_election_timeout=*/flags.contains("join") && !storage->read_state());
  ptr<nuraft::raft_server> server = replica;
  listener->listen(server);
  serve_http(flags["http"], [&](const Request& request) { return replica->handle(request); });
}
