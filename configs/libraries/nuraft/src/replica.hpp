// Implements ordeal's test server contract. It is a subclass, because only NuRaft's own lock reads the role and the
// term together.
#pragma once

#include "http.hpp"
#include "machine.hpp"

class Replica : public nuraft::raft_server {
 public:
  // `commits_own_term` adds the rule of section 5.4.2 of the Raft paper, which NuRaft lacks.
  Replica(nuraft::context* context, const init_options& options, ptr<Machine> machine, bool commits_own_term)
      : raft_server(context, options), machine_(std::move(machine)) {
    context->set_cb_func([this](nuraft::cb_func::Type type, nuraft::cb_func::Param*) {
      if (type == nuraft::cb_func::BecomeLeader) {
        report_voters();
        emit("leader", "term", get_term());
      }
      return nuraft::cb_func::Ok;
    });
    machine_->on_commit = [this, commits_own_term](const Machine::adjust_commit_index_params& params) {
      const uint64_t index = params.expected_commit_index_;
      if (index <= params.current_commit_index_ || role_ != nuraft::srv_role::leader) return index;
      const ulong term = term_for_log(index);
      if (commits_own_term && term != get_term()) return params.current_commit_index_;
      report_voters();
      emit("commit", "index", index, "term", term, "leader_term", get_term());
      return index;
    };
  }

  std::string handle(const Request& request) {
    if (request.path == "/status") return "200" + status();
    const std::string name = request.path.substr(request.path.find('/', 1) + 1);
    if (request.path.starts_with("/kv/")) return execute(request, name);
    if (!is_leader()) return "421";
    const int id = std::atoi(name.c_str());
    if (request.path.starts_with("/leader/")) {
      yield_leadership(/*immediate_yield=*/false, id);
      return "200";
    }
    if (request.method == "DELETE") return remove(id);
    if (request.method == "POST") return response_to(*flip_learner_flag(id, false));
    return response_to(*add_srv(nuraft::srv_config(id, 0, request.json("address").value_or(""), "", /*learner=*/true)));
  }

 private:
  // NuRaft returns NOT_LEADER only before it appends. A deposed leader's pending entries are CANCELLED.
  static std::string response_to(nuraft::cmd_result<ptr<buffer>>& result) {
    if (result.get_result_code() == nuraft::OK) return "200";
    return (result.get_result_code() == nuraft::NOT_LEADER ? "421" : "500") + result.get_result_str();
  }

  // NuRaft has no ReadIndex, so reads go through the log too.
  std::string execute(const Request& request, const std::string& key) {
    const auto expected = request.json("expected");
    const std::string operation = request.method == "GET" ? "get" : expected ? "cas" : "put";
    const auto result = append_entries({to_buffer(
        field(operation) + field(key) + field(request.json("value").value_or("")) + field(expected.value_or("")))});
    if (result->get_result_code() != nuraft::OK) return response_to(*result);
    return result->get() ? to_bytes(*result->get()) : "500no result";
  }

  std::string remove(int id) {
    Lock lock(lock_);
    const auto result = remove_srv(id);
    if (result->get_result_code() == nuraft::OK) last_removed_ = id;
    return response_to(*result);
  }

  std::string status() {
    Lock lock(lock_);
    const auto [applied, hash] = machine_->progress();
    std::ostringstream json;
    json << std::boolalpha << R"({"role":")" << srv_role_to_string(role_) << R"(","term":)" << get_term()
         << R"(,"commit_index":)" << quick_commit_index_ << R"(,"applied_index":)" << applied << R"(,"state_hash":")"
         << hash << R"(","last_log_index":)" << get_last_log_idx() << R"(,"log_base":)" << log_store_->start_index() - 1
         << R"(,"members":[)";
    const char* separator = "";
    for (const auto config = get_config(); const auto& server : config->get_servers()) {
      json << std::exchange(separator, ",") << R"({"id":)" << server->get_id() << R"(,"address":")"
           << server->get_endpoint() << R"(","voter":)" << !server->is_learner() << '}';
    }
    return json.str() + "]}";
  }

  // NuRaft uses a configuration once it is committed, but a leader stops counting a server when its removal begins.
  void report_voters() {
    std::string voters;
    for (const auto config = get_config(); const auto& server : config->get_servers()) {
      if (server->is_learner() || (srv_to_leave_ && server->get_id() == last_removed_)) continue;
      voters += (voters.empty() ? "" : ",") + std::to_string(server->get_id());
    }
    if (std::exchange(reported_voters_, voters) != voters) emit("configuration", "voters", '[' + voters + ']');
  }

  const ptr<Machine> machine_;
  std::string reported_voters_;
  int last_removed_ = -1;
};
