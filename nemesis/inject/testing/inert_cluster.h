// A cluster that knows nothing and does nothing: a test overrides only what it is about.

#pragma once

#include "nemesis/inject/cluster.h"

namespace ordeal::nemesis {

class InertCluster : public Cluster {
 public:
  std::optional<Node> leader() const override { return std::nullopt; }
  std::string address(const Node&) const override { return ""; }
  int network_namespace(const Node&) const override { return -1; }
  std::filesystem::path data_folder(const Node&) const override { return {}; }
  void expect_exit(const Node&) override {}
  std::optional<os::ExitStatus> await_exit(const Node&, std::chrono::milliseconds) override { return std::nullopt; }
  void start(const Node&) override {}
};

}  // namespace ordeal::nemesis
