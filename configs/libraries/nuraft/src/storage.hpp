// The files in the data directory, which is the working directory: `log`, `state` (term and vote) and `config`.
#pragma once

#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <deque>
#include <map>
#include <vector>

#include "encoding.hpp"
#include "output.hpp"

// Returns an empty string for a missing file.
inline std::string read_file(const char* name) {
  const int fd = open(name, O_RDONLY);
  if (fd < 0 && errno == ENOENT) return "";
  must(fd >= 0, "open");
  std::string bytes;
  char block[65536];
  while (const ssize_t size = read(fd, block, sizeof block)) {
    must(size > 0, "read");
    bytes.append(block, size);
  }
  close(fd);
  return bytes;
}

inline void append_durably(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t size = write(fd, bytes.data(), bytes.size());
    must(size > 0, "write");
    bytes.remove_prefix(size);
  }
  must(fdatasync(fd) == 0, "fdatasync");
}

// Replaces a file atomically and durably, and returns its open descriptor.
inline int replace_file(const std::string& name, std::string_view bytes) {
  const std::string temporary = name + ".tmp";
  const int fd = open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0644), directory = open(".", O_RDONLY);
  must(fd >= 0 && directory >= 0, "open");
  append_durably(fd, bytes);
  must(rename(temporary.c_str(), name.c_str()) == 0, "rename");
  must(fsync(directory) == 0, "fsync");
  close(directory);
  return fd;
}

struct Snapshot {
  std::string meta, data;  // both are empty if there is no snapshot

  ptr<nuraft::snapshot> info() const {
    return meta.empty() ? nullptr : nuraft::snapshot::deserialize(*to_buffer(meta));
  }
  ulong index() const { return meta.empty() ? 0 : info()->get_last_log_idx(); }
};

// The file has the first index, the snapshot, and checksummed records. A record replaces all entries from its index on.
//
// A snapshot reaches the disk only with the compaction that follows it, in one atomic step. If a received snapshot were
// stored earlier, a node could restart with that snapshot and with NuRaft's flag `receiving_snapshot`. That node would
// reject entries because of the flag, and reject the snapshot as old.
class Log : public nuraft::log_store {
 public:
  using Entry = ptr<nuraft::log_entry>;

  Log() {
    const std::string file = read_file("log");
    Reader reader{file};
    start_ = std::max<ulong>(reader.number(), 1);
    snapshot_ = {reader.field(), reader.field()};
    while (!reader.rest.empty()) {
      const uint64_t checksum = reader.number(), index = reader.number();
      const std::string entry = reader.field();
      if (checksum != hash_of(number(index) + entry)) break;  // a torn write, which was never acknowledged
      entries_.resize(index - start_);
      entries_.push_back(entry);
    }
    rewrite();  // syncs what a killed process has left in the page cache
  }

  ulong start_index() const override {
    Lock lock(mutex_);
    return start_;
  }
  ulong next_slot() const override {
    Lock lock(mutex_);
    return start_ + entries_.size();
  }
  Entry last_entry() const override {
    Lock lock(mutex_);
    return at(next_slot() - 1);
  }
  Entry entry_at(ulong index) override { return at(index); }
  ulong term_at(ulong index) override { return at(index)->get_term(); }
  ptr<std::vector<Entry>> log_entries(ulong from, ulong to) override {
    Lock lock(mutex_);
    if (from < start_ || to > next_slot()) return nullptr;
    auto entries = cs_new<std::vector<Entry>>();
    while (from < to) entries->push_back(at(from++));
    return entries;
  }

  ulong append(Entry& entry) override {
    Lock lock(mutex_);
    write_at(next_slot(), entry);
    return next_slot() - 1;
  }
  void write_at(ulong index, Entry& entry) override {
    Lock lock(mutex_);
    if (index < next_slot()) flush();
    if (unsynced_from_ == 0) unsynced_from_ = index, has_truncated_ = index < next_slot();
    entries_.resize(index - start_);
    entries_.push_back(to_bytes(*entry->serialize()));
  }
  // NuRaft acknowledges a batch as soon as this returns.
  void end_of_append_batch(ulong, ulong) override { flush(); }
  bool flush() override {
    Lock lock(mutex_);
    if (unsynced_from_ == 0) return true;
    append_durably(fd_, records_from(unsynced_from_));
    if (has_truncated_) emit("truncate", "index", unsynced_from_);
    for (ulong index = unsynced_from_; index < next_slot(); ++index)
      emit("append", "index", index, "term", term_at(index), "hash", hash_of(entries_[index - start_]));
    unsynced_from_ = 0;
    return true;
  }

  // A pack brings committed entries to a node that joins.
  ptr<buffer> pack(ulong index, nuraft::int32 count) override {
    Lock lock(mutex_);
    std::string bytes;
    while (count-- > 0) bytes += field(entries_.at(index++ - start_));
    return to_buffer(bytes);
  }
  void apply_pack(ulong index, buffer& pack) override {
    Lock lock(mutex_);
    const std::string bytes = to_bytes(pack);
    for (Reader reader{bytes}; !reader.rest.empty(); ++index) {
      Entry entry = nuraft::log_entry::deserialize(*to_buffer(reader.field()));
      if (index >= start_ && term_at(index) != entry->get_term()) write_at(index, entry);
    }
    flush();
  }

  Snapshot snapshot() const {
    Lock lock(mutex_);
    return snapshot_;
  }
  void add_local(const Snapshot& snapshot) {
    Lock lock(mutex_);
    if (snapshot.index() > snapshot_.index()) snapshot_ = snapshot;
  }
  void add_received(const Snapshot& snapshot) {
    Lock lock(mutex_);
    received_[snapshot.index()] = snapshot;
  }
  bool compact(ulong last) override {
    Lock lock(mutex_);
    if (received_.contains(last)) add_local(received_[last]);
    received_.erase(received_.begin(), received_.upper_bound(last));
    flush();
    for (; start_ <= last && !entries_.empty(); ++start_) entries_.pop_front();
    start_ = std::max(start_, last + 1);
    rewrite();
    return true;
  }

 private:
  // The interface demands a dummy of term 0 for an entry that does not exist.
  Entry at(ulong index) const {
    Lock lock(mutex_);
    if (index < start_ || index >= next_slot()) return cs_new<nuraft::log_entry>(0, to_buffer(number(0)));
    return nuraft::log_entry::deserialize(*to_buffer(entries_[index - start_]));
  }

  std::string records_from(ulong index) const {
    std::string records;
    for (; index < next_slot(); ++index) {
      const std::string& entry = entries_[index - start_];
      records += number(hash_of(number(index) + entry)) + number(index) + field(entry);
    }
    return records;
  }

  void rewrite() {
    if (fd_ >= 0) close(fd_);
    fd_ = replace_file("log", number(start_) + field(snapshot_.meta) + field(snapshot_.data) + records_from(start_));
  }

  mutable std::recursive_mutex mutex_;
  int fd_ = -1;
  ulong start_ = 1;
  std::deque<std::string> entries_;
  ulong unsynced_from_ = 0;  // 0: every entry is synced
  bool has_truncated_ = false;
  Snapshot snapshot_;
  std::map<ulong, Snapshot> received_;  // by index, until NuRaft installs them
};

class Storage : public nuraft::state_mgr {
 public:
  const ptr<Log> log = cs_new<Log>();

  Storage(int id, ptr<nuraft::cluster_config> first_config) : id_(id), first_config_(std::move(first_config)) {
    if (const auto state = read_state()) {
      close(replace_file("state", to_bytes(*state->serialize())));  // a killed process may not have synced its rename
      term_ = state->get_term();
      vote_ = state->get_voted_for();
    }
    const ulong last = log->next_slot() - 1;
    const auto snapshot = log->snapshot().info();
    const bool ends_with_snapshot = snapshot && last < log->start_index();
    emit("start", "term", term_, "for", vote_, "last_index", last, "last_term",
         ends_with_snapshot ? snapshot->get_last_log_term() : log->term_at(last));
  }

  ptr<nuraft::srv_state> read_state() override {
    const std::string bytes = read_file("state");
    return bytes.empty() ? nullptr : nuraft::srv_state::deserialize(*to_buffer(bytes));
  }
  void save_state(const nuraft::srv_state& state) override {
    Lock lock(mutex_);
    close(replace_file("state", to_bytes(*state.serialize())));
    const ulong term = state.get_term();
    const int vote = state.get_voted_for();
    if (term != term_) emit("term", "term", term);
    if (vote != -1 && (term != term_ || vote != vote_)) emit("vote", "term", term, "for", vote);
    term_ = term;
    vote_ = vote;
  }

  // NuRaft saves the configuration of a received snapshot after the compaction, so a crash can come in between.
  ptr<nuraft::cluster_config> load_config() override {
    const std::string bytes = read_file("config");
    const auto saved = bytes.empty() ? first_config_ : nuraft::cluster_config::deserialize(*to_buffer(bytes));
    const auto snapshot = log->snapshot().info();
    if (!snapshot || snapshot->get_last_config()->get_log_idx() <= saved->get_log_idx()) return saved;
    return snapshot->get_last_config();
  }
  void save_config(const nuraft::cluster_config& config) override {
    Lock lock(mutex_);
    close(replace_file("config", to_bytes(*config.serialize())));
  }

  ptr<nuraft::log_store> load_log_store() override { return log; }
  nuraft::int32 server_id() override { return id_; }
  void system_exit(int code) override {
    std::fprintf(stderr, "fatal: NuRaft called system_exit(%d)\n", code);
    std::abort();
  }

 private:
  const int id_;
  const ptr<nuraft::cluster_config> first_config_;
  std::recursive_mutex mutex_;
  ulong term_ = 0;
  int vote_ = -1;
};
