// The client requests of generated steps.

#include "harness/spec/generate/model/cluster_model.h"
#include "harness/spec/plan/consistency_section.h"
#include "harness/spec/target/client_abilities.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

script::Call ClusterModel::call(const std::string& at, Op op, const std::string& key) {
  script::Call request{.at = at, .f = op == Op::read ? "read" : "write", .key = key};
  request.timeout = profile.pace.request_timeout(request.timeout);
  if (op == Op::read) request.read_modes = {random.one_of(profile.read_modes)};
  if (op == Op::write) request.value = ++last_value_;
  return request;
}

void ClusterModel::invoke(const std::string& at, Op op, const std::string& key) {
  script::Call request = call(at, op, key);
  request.timeout = profile.pace.request_timeout(std::min(200ms + 2 * lag, 700ms));
  add(script::Invoke{request, any_outcome()});
}

// A workload expects values that it has seen, so it hardly ever compares one with a key that does not exist.
void ClusterModel::send_cas(const std::string& at) {
  const bool is_unknown = target.client.kind == ClientKind::adapter && target.client.operations.empty();
  if (is_unknown || !why_not_able(target.client, "cas", "linearizable").empty()) return;
  script::Call cas = call(at, Op::write, one_in(2) ? "x" : fresh_key());
  cas.f = "cas";
  cas.value = checker::List{last_value_ - 1, last_value_};
  send(cas);
}

void ClusterModel::receive_oldest(std::size_t requests) {
  for (requests = std::min(requests, in_flight_.size()); requests > 0; --requests) {
    add(in_flight_.front());
    in_flight_.erase(in_flight_.begin());
  }
}

void ClusterModel::commit() {
  script::Call write = call(leader, Op::write, fresh_key());
  write.timeout = progress_bound();
  add(script::Invoke{write});
}

// Limits are where bugs are, so the largest batch is more frequent than the others.
script::Bulk ClusterModel::batch(bool is_large) {
  const Scale& scale = profile.scale;
  const std::uint64_t most = is_large ? scale.batch_bytes / scale.value_bytes : scale.entries;
  script::Bulk bulk{.at = leader, .count = one_in(is_large ? 2 : 4) ? most : up_to(most)};
  bulk.within = 2s + profile.transfer_time / 4 + bulk.count * 300us;
  bulk.timeout = profile.pace.request_timeout(bulk.timeout);
  bulk.concurrency = std::min<std::uint64_t>(bulk.count, is_large ? 4 : log_uniform(random, 4, 64));
  if (is_large) {
    bulk.bytes = scale.value_bytes;
    bulk.keys = std::max<std::uint64_t>(scale.state_bytes / scale.value_bytes, 1);
    bulk.first_key = 1'000'000;  // so that small values do not replace them
    large_bytes_ += bulk.count * bulk.bytes;
  } else {
    bulk.keys = scale.entries;
    bulk.sessions = one_in(8);
  }
  return bulk;
}

script::Bulk ClusterModel::doomed_batch() {
  script::Bulk bulk = batch(/*is_large=*/may_write_large());
  if (pending_bytes_ > 0) {
    bulk.bytes = std::min(pending_bytes_, max_value_bytes(target));
    bulk.count = std::exchange(pending_bytes_, 0) / bulk.bytes;
  }
  bulk.count = bulk.concurrency = std::min<std::uint64_t>(bulk.count, 512);
  bulk.timeout = timeouts(bulk.bytes > 0 ? 300 : 30);
  return bulk;
}

void ClusterModel::force(script::Bulk& bulk, const char* activity) const {
  if (volume_of(target, activity).writes > 0) bulk.forces = activity;
}

void ClusterModel::fill_state() {
  if (const std::uint64_t count = profile.scale.sessions; count > 0)
    add(script::Bulk{.at = leader, .count = count, .keys = 256, .concurrency = 32, .sessions = true, .within = 20s});
  if (one_in(2)) add(batch(/*is_large=*/false));
  if (!may_write_large()) return;
  script::Bulk bulk = batch(/*is_large=*/true);
  bulk.count = bulk.keys;
  large_bytes_ = bulk.count * bulk.bytes;
  add(bulk);
}

std::uint64_t ClusterModel::write_batch(std::uint64_t min_entries) {
  script::Bulk large{.at = leader, .count = 0}, small = batch(/*is_large=*/false);
  if (may_write_large() && (min_entries == 1 ? !one_in(4) : one_in(4))) add(large = batch(/*is_large=*/true));
  small.count = std::max(small.count, min_entries);
  if (min_entries > 1) force(small, snapshot_install_activity);
  add(small);
  small.forces.clear();
  // Deletes repeat the value nil, with which the checks of weaker consistency models may reach no verdict.
  if (can_delete(target) && !allows_stale_reads(target, "linearizable") && one_in(3)) {
    script::Bulk deletes = small;
    deletes.kind = script::Bulk::Kind::erase;
    deletes.count = up_to(small.keys);
    add(deletes);
  }
  constexpr std::uint64_t small_entry_bytes = 40;  // roughly
  return large.count * large.bytes + small.count * small_entry_bytes;
}

void ClusterModel::read_in_all_modes(const std::string& at) {
  for (const std::string& mode : profile.read_modes) send({.at = at, .f = "read", .read_modes = {mode}});
}

void ClusterModel::provoke_stale_reads(const Names& stale, const std::string& writer) {
  invoke(writer, Op::write);
  for (const std::string& node : stale) read_in_all_modes(node);
}

void ClusterModel::switch_load(bool on) {
  if (std::exchange(load_is_on, on) != on) add(script::SwitchLoad{on});
}

}  // namespace ordeal::harness::generate
