// Turns responses into HTTP answers. api.cc does the opposite for requests.

#include <fmt/format.h>

#include <boost/json.hpp>

#include "target-raftd/daemon/api.h"

namespace raftd::daemon {

namespace json = boost::json;

namespace {

// `code` must be a literal: the response refers to it.
HttpResponse error(unsigned status, std::string_view code, bool definite, std::string_view message,
                   json::object more = {}) {
  json::object body{{"code", code}, {"message", message}, {"definite", definite}};
  for (auto& [key, value] : more) body[key] = std::move(value);
  return {.status = status, .body = json::serialize(body), .code = code};
}

json::value or_null(const std::optional<std::string>& text) {
  return text ? json::value(*text) : json::value(nullptr);
}

json::value or_null(std::optional<raft::NodeId> id) {
  return id ? json::value(*id) : json::value(nullptr);
}

HttpResponse answer_txn(const kv::Result& result) {
  json::array results;
  for (const std::optional<kv::Value>& seen : result.txn->operations) {
    if (!seen) {
      results.emplace_back(nullptr);
      continue;
    }
    results.push_back(json::object{
        {"value", seen->value}, {"created", seen->created}, {"modified", seen->modified}, {"version", seen->version}});
  }
  return {.body = json::serialize(json::object{
              {"succeeded", result.txn->succeeded}, {"index", result.index}, {"results", std::move(results)}})};
}

HttpResponse answer_done(const kv::Result& result) {
  if (result.txn) return answer_txn(result);
  if (result.sum) return {.body = fmt::format(R"({{"index":{},"value":"{}"}})", result.index, *result.sum)};
  return {.body = fmt::format(R"({{"index":{}}})", result.index)};
}

}  // namespace

HttpResponse refuse(unsigned status, std::string_view code, std::string_view message) {
  return error(status, code, true, message);
}

HttpResponse answer(const ReadCall& call, const std::optional<kv::Value>& value) {
  if (!value) return error(404, "not_found", true, "key not found", {{"key", call.key}});
  const json::object body{{"key", call.key},           {"value", value->value},       {"index", value->modified},
                          {"created", value->created}, {"modified", value->modified}, {"version", value->version}};
  return {.body = json::serialize(body)};
}

HttpResponse answer(const LocalReadsCall& call,
                    const std::function<std::optional<kv::Value>(const std::string&)>& read) {
  constexpr std::size_t most_bytes = 16 << 20;
  json::object found;
  std::size_t bytes = 0;
  for (const std::string& key : call.keys) {
    const std::optional<kv::Value> value = read(key);
    if (!value) continue;
    bytes += value->value.size();
    if (bytes > most_bytes) return refuse(413, "too_large", "the values exceed 16 MiB; ask for fewer keys");
    found[key] = {{"value", value->value},
                  {"created", value->created},
                  {"modified", value->modified},
                  {"version", value->version}};
  }
  return {.body = json::serialize(json::object{{"keys", std::move(found)}})};
}

HttpResponse answer(const kv::Result& result) {
  switch (result.code) {
    case kv::Code::done:
      return answer_done(result);
    case kv::Code::mismatch:
      return error(409, "mismatch", true, "the key did not hold the expected value",
                   {{"actual", or_null(result.actual)}, {"index", result.index}});
    case kv::Code::not_a_number:
      return error(409, "not_a_number", true, "the value is not a decimal 64-bit integer, or the sum would overflow",
                   {{"actual", or_null(result.actual)}, {"index", result.index}});
    case kv::Code::stale_serial:
      // It was not applied now, but the same serial may have been applied when it was sent before.
      return error(409, "stale_serial", false, "a later serial of this session has already been applied");
    case kv::Code::unknown_session:
      return error(409, "unknown_session", false, "unknown or expired session; start a new session with serial 1");
    case kv::Code::forgotten_session:
      return error(409, "forgotten_session", false,
                   "the session has expired, and an earlier attempt of its first write may have been applied; read the "
                   "key to find out, and start a session with a new name");
  }
  return refuse(500, "bug", "internal error: unknown result");
}

HttpResponse answer_compacted(std::uint64_t compacted) {
  return error(410, "compacted", true,
               "the requested revision has been compacted on this server; read the keys and watch from their revision, "
               "or try another server",
               {{"compacted", compacted}});
}

HttpResponse answer(Failure failure) {
  switch (failure) {
    case Failure::no_leader:
      return error(503, "no_leader", true, "no leader is reachable; retry shortly or try another server");
    case Failure::handing_over:
      return error(503, "handing_over", true, "a leadership transfer is in progress; retry shortly");
    case Failure::superseded:
      return error(503, "superseded", true, "another leader took over before this write was committed; try again");
    case Failure::overloaded:
      return error(503, "overloaded", true, "too many requests are in progress; retry later");
    case Failure::removed:
      return error(503, "removed", true, "this server was removed from the cluster; use another server");
    case Failure::read_timeout:
      return error(504, "timeout", true, "no majority confirmed this read in time; try again");
    case Failure::read_behind:
      return error(504, "timeout", true,
                   "this server is still catching up with the leader; retry or try another server");
    case Failure::write_timeout:
      return error(504, "timeout", false,
                   "the outcome is indeterminate: the write may have been applied, or may be applied later; read the "
                   "key to find out");
  }
  return refuse(500, "bug", "internal error: unknown failure");
}

HttpResponse answer(raft::ChangeRefusal refusal, std::optional<raft::NodeId> leader) {
  using enum raft::ChangeRefusal;
  switch (refusal) {
    case not_leader:
      return error(503, "not_leader", true, "this server is not the leader; send the request to the leader",
                   {{"leader", or_null(leader)}});
    case handing_over:
      return answer(Failure::handing_over);
    case change_pending:
      return error(409, "change_pending", true, "an earlier membership change is not committed yet; retry shortly");
    case term_not_begun:
      return error(503, "term_not_begun", true, "the leader has not yet committed an entry in its term; retry shortly");
    case already_member:
      return error(409, "already_member", true, "the server is already a member");
    case retired:
      return error(409, "retired", true, "this ID belonged to a removed member; give the new server an unused ID");
    case unknown_member:
      return error(404, "unknown_member", true, "no member has this ID");
    case not_a_learner:
      return error(409, "not_a_learner", true, "the server is already a voter");
    case learner_behind:
      return error(409, "learner_behind", true, "the learner must catch up before it can be promoted; retry later");
    case last_voter:
      return error(409, "last_voter", true, "cannot remove the last voter");
  }
  return refuse(500, "bug", "internal error: unknown rejection");
}

HttpResponse answer(raft::TransferRefusal refusal, std::optional<raft::NodeId> leader) {
  using enum raft::TransferRefusal;
  switch (refusal) {
    case not_leader:
      return answer(raft::ChangeRefusal::not_leader, leader);
    case pending:
      return error(409, "transfer_pending", true, "another leadership transfer is in progress; retry shortly");
    case unknown_member:
      return answer(raft::ChangeRefusal::unknown_member, leader);
    case not_a_voter:
      return error(409, "not_a_voter", true, "the requested server is a learner; promote it first");
    case leads_already:
      return error(409, "leads_already", true, "the requested server is already the leader");
  }
  return refuse(500, "bug", "internal error: unknown rejection");
}

HttpResponse answer_transfer(raft::NodeId to, std::optional<raft::NodeId> leader, raft::Term term) {
  if (leader == to) return {.body = fmt::format(R"({{"leader":{},"term":{}}})", to, term)};
  // The request to begin an election may still be on its way to that server.
  return error(504, "transfer_failed", false, "the requested server did not become leader in time",
               {{"leader", or_null(leader)}, {"term", term}});
}

HttpResponse answer(const StatusReport& report) {
  json::array members;
  json::array voters;
  json::array learners;
  for (const StatusReport::Member& member : report.members) {
    members.push_back(json::object{
        {"id", member.id}, {"address", member.address}, {"voter", member.voter}, {"connected", member.connected}});
    (member.voter ? voters : learners).emplace_back(member.id);
  }
  const raft::Status& raft = report.raft;
  const json::object body{{"id", raft.id},
                          {"role", to_string(raft.role)},
                          {"term", raft.term},
                          {"leader", or_null(raft.leader)},
                          {"commit_index", raft.commit_index},
                          {"applied_index", report.applied_index},
                          {"last_log_index", raft.last_log.index},
                          {"log_base", raft.log_base.index},
                          {"snapshot_index", raft.snapshot.index},
                          {"state_hash", fmt::format("{:016x}", report.state_hash)},
                          {"keys", report.keys},
                          {"sessions", report.sessions},
                          {"voter", raft.voter},
                          {"handing_over_to", or_null(raft.handing_over_to)},
                          {"members", std::move(members)},
                          {"voters", std::move(voters)},
                          {"learners", std::move(learners)},
                          {"configuration_index", report.configuration_index},
                          {"cluster", report.cluster_name},
                          {"incarnation", fmt::format("{:016x}", report.incarnation)},
                          {"version", RAFTD_VERSION}};
  return {.body = json::serialize(body)};
}

std::string_view to_string(raft::Role role) {
  switch (role) {
    case raft::Role::follower:
      return "follower";
    case raft::Role::pre_candidate:
      return "pre_candidate";
    case raft::Role::candidate:
      return "candidate";
    case raft::Role::leader:
      return "leader";
  }
  return "unknown";
}

}  // namespace raftd::daemon
