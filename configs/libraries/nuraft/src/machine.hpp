// The key-value store. It lives in memory, and restarts from the log's snapshot.
#pragma once

#include <functional>
#include <map>
#include <utility>

#include "storage.hpp"

class Machine : public nuraft::state_machine {
 public:
  // Sees each commit index that a leader has computed, and returns the index to use.
  std::function<uint64_t(const adjust_commit_index_params&)> on_commit;

  explicit Machine(ptr<Log> log) : log_(std::move(log)) {
    if (const auto snapshot = last_snapshot()) apply_snapshot(*snapshot);
  }

  // The applied index, and the hash of the state at that index.
  std::pair<ulong, uint64_t> progress() {
    Lock lock(mutex_);
    return {applied_, hash_};
  }

  // A command has four fields: operation, key, value and expected value. The result is an HTTP status and a body.
  ptr<buffer> commit(ulong index, buffer& data) override {
    Lock lock(mutex_);
    const std::string command = to_bytes(data);
    Reader reader{command};
    const std::string operation = reader.field(), key = reader.field(), value = reader.field();
    const std::string old = values_.contains(key) ? values_[key] : "";
    std::string result = "200";
    if (operation == "get") {
      result = old.empty() ? "404" : "200" + old;
    } else if (operation == "cas" && old != reader.field()) {
      result = "412";
    } else {
      set(key, value);
    }
    advance(index);
    return to_buffer(result);
  }
  void commit_config(ulong index, ptr<nuraft::cluster_config>&) override { advance(index); }
  ulong last_commit_index() override { return progress().first; }
  uint64_t adjust_commit_index(const adjust_commit_index_params& params) override { return on_commit(params); }

  ptr<nuraft::snapshot> last_snapshot() override { return log_->snapshot().info(); }
  // NuRaft calls this between two commits.
  void create_snapshot(nuraft::snapshot& snapshot, nuraft::async_result<bool>::handler_type& done) override {
    std::string data = number(values_.size());
    for (const auto& [key, value] : values_) data += field(key) + field(value);
    log_->add_local({to_bytes(*snapshot.serialize()), data});
    bool ok = true;
    ptr<std::exception> error;
    done(ok, error);
  }
  // A snapshot is sent as one object.
  int read_logical_snp_obj(nuraft::snapshot& wanted, void*&, ulong, ptr<buffer>& data, bool& is_last) override {
    const Snapshot snapshot = log_->snapshot();
    if (snapshot.index() != wanted.get_last_log_idx()) return -1;  // NuRaft retries with the newer snapshot
    data = to_buffer(snapshot.data);
    is_last = true;
    return 0;
  }
  void save_logical_snp_obj(nuraft::snapshot& snapshot, ulong& next_object, buffer& data, bool, bool) override {
    log_->add_received({to_bytes(*snapshot.serialize()), to_bytes(data)});
    ++next_object;
  }
  bool apply_snapshot(nuraft::snapshot& wanted) override {
    Lock lock(mutex_);
    const Snapshot snapshot = log_->snapshot();
    if (snapshot.index() != wanted.get_last_log_idx()) return false;
    values_.clear();
    hash_ = 0;
    Reader reader{snapshot.data};
    for (uint64_t count = reader.number(); count > 0; --count) {
      const std::string key = reader.field();
      set(key, reader.field());
    }
    applied_ = snapshot.index();
    emit("snapshot", "index", applied_, "term", wanted.get_last_log_term(), "hash", hash_);
    return true;
  }

 private:
  void set(const std::string& key, const std::string& value) {
    if (values_.contains(key)) hash_ ^= hash_of(field(key) + values_[key]);
    values_[key] = value;
    hash_ ^= hash_of(field(key) + value);
  }

  void advance(ulong index) {
    Lock lock(mutex_);
    applied_ = index;
    emit("apply", "index", index, "term", log_->term_at(index), "hash", hash_);
  }

  const ptr<Log> log_;
  std::recursive_mutex mutex_;
  std::map<std::string, std::string> values_;
  ulong applied_ = 0;
  uint64_t hash_ = 0;
};
