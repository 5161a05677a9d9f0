#include "harness/run/load/read_back.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <map>
#include <optional>
#include <string>

#include "harness/run/load/client_tasks.h"
#include "harness/run/load/recorded_client.h"

namespace ordeal::harness {

// In an unnamed namespace, GCC would warn about the coroutine frames that use it.
class KeyReaders {
 public:
  KeyReaders(const AskOptions& nodes, const std::vector<workloads::Operation>& reads, const ReadBackOptions& options,
             Recorder& recorder)
      : nodes_(nodes), reads_(reads), options_(options), recorder_(recorder) {}

  ReadBack run() {
    for (const workloads::Operation& read : reads_) required_.push_back(is_required(read));
    result_.keys = static_cast<std::uint64_t>(std::ranges::count(required_, true));
    run_pass(&KeyReaders::read_at_any_node, reads_.size(), options_.budget);
    if (options_.at_every_node && result_.failed == 0)
      run_pass(&KeyReaders::read_at_other_nodes, std::min(reads_.size(), second_pass_keys), second_pass_time);
    const auto longest = std::ranges::max_element(reads_, {}, &workloads::Operation::expires_within);
    if (longest != reads_.end() && longest->expires_within.count() > 0 && options_.within.count() > 0 &&
        result_.failed == 0)
      run_pass(&KeyReaders::await_expiry, reads_.size(), longest->expires_within);
    return result_;
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::size_t readers_per_node = 4, min_attempts = 4, second_pass_keys = 200;
  static constexpr std::chrono::milliseconds second_pass_time{2000}, counting_time{2000}, confirmation_time{1000},
      longest_pause{500};

  struct Reader {
    ClientProcess process;
    std::size_t node;  // an index of the endpoints
    std::map<std::size_t, RecordedClient> clients{};
  };
  using Pass = boost::asio::awaitable<void> (KeyReaders::*)(Reader&, std::size_t);

  // The check of watches decides what a watch that cannot be resumed means.
  bool is_required(const workloads::Operation& read) const {
    return read.f != "watch" && (read.key.empty() || options_.writes == nullptr || options_.writes->contains(read.key));
  }

  void run_pass(Pass pass, std::size_t count, std::chrono::nanoseconds budget) {
    next_ = 0;
    deadline_ = Clock::now() + budget;
    for (std::size_t i = 0; i < std::min(count, node_count_ * readers_per_node); ++i)
      tasks_.add(work(pass, count, i % node_count_));
    tasks_.run();
  }

  boost::asio::awaitable<void> work(Pass pass, std::size_t count, std::size_t node) {
    Reader reader{ClientProcess(processes_), node};
    while (next_ < count && Clock::now() < deadline_) {
      const std::size_t key = next_++;
      co_await (this->*pass)(reader, key);
      if (options_.interrupted()) deadline_ = std::min(deadline_, Clock::now() + counting_time);
    }
  }

  boost::asio::awaitable<void> read_at_any_node(Reader& reader, std::size_t key) {
    options_.progress(key);
    const bool succeeded = co_await retry(reader, key, /*fails_over=*/true);
    if (!succeeded && reads_[key].f == "watch") ++result_.streams_behind;
    if (!required_[key]) co_return;
    ++(succeeded ? result_.read : result_.failed);
    if (succeeded) served_by_[key] = reader.node;
  }

  boost::asio::awaitable<void> read_at_other_nodes(Reader& reader, std::size_t key) {
    if (!served_by_[key]) co_return;
    for (std::size_t i = 1; i < node_count_; ++i) {
      if (Clock::now() > deadline_) co_return;
      reader.node = (*served_by_[key] + i) % node_count_;
      const bool succeeded = co_await retry(reader, key, /*fails_over=*/false);
      if (succeeded) continue;
      --result_.read;
      ++result_.failed;
      co_return;
    }
    ++result_.read_at_every_node;
  }

  boost::asio::awaitable<void> await_expiry(Reader& reader, std::size_t key) {
    boost::asio::steady_timer timer(tasks_.io());
    while (reads_[key].expires_within.count() > 0 && Clock::now() < deadline_ && !options_.interrupted()) {
      const checker::Event completion = co_await client_of(reader).invoke(reader.process, reads_[key], nodes_.timeout);
      if (completion.type == checker::EventType::ok && completion.value.is_nil()) co_return;
      if (completion.type != checker::EventType::ok) reader.node = (reader.node + 1) % node_count_;
      timer.expires_after(longest_pause / 2);
      co_await timer.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
    }
  }

  boost::asio::awaitable<bool> retry(Reader& reader, std::size_t key, bool fails_over) {
    boost::asio::steady_timer timer(tasks_.io());
    const Clock::time_point began = Clock::now();
    std::chrono::nanoseconds timeout = nodes_.timeout;
    for (std::size_t attempts = 1;; ++attempts) {
      RecordedClient& client = client_of(reader);
      const checker::Event completion = co_await client.invoke(reader.process, reads_[key], timeout);
      const bool is_ok = completion.type == checker::EventType::ok;
      const std::string missing = is_ok && options_.writes != nullptr ? options_.writes->missing_from(completion) : "";
      if (is_ok ? missing.empty() : !fails_over && completion.error == not_leader) co_return true;
      const std::chrono::nanoseconds elapsed = Clock::now() - began;
      // A linearizable read has already failed its check. Further reads only show whether the write is gone for good.
      const bool is_violation = is_ok && !options_.writes->allows_stale_reads(completion);
      const std::chrono::nanoseconds within = is_violation ? confirmation_time : options_.within;
      const bool waits = required_[key] && within.count() > 0 && !options_.interrupted();
      if (is_violation && !std::exchange(fails_over, true)) attempts = 0;
      if (attempts >= std::max(min_attempts, is_violation ? node_count_ : 0)) {
        const bool is_proven = waits && elapsed >= within;
        if (is_proven && is_ok && completion.key) result_.lost_keys.push_back(*completion.key);
        if (is_proven && result_.failure.empty()) give_up(completion, missing, fails_over);
        if (is_proven || !waits || (!result_.failure.empty() && !is_violation)) co_return false;
      }
      if (fails_over) reader.node = (reader.node + 1) % node_count_;
      timeout = std::max(timeout, std::min(2 * timeout, options_.within / 4));  // the load's may be short on purpose
      timer.expires_after(std::clamp<std::chrono::nanoseconds>(elapsed / 4, pause_when_not_served, longest_pause));
      co_await timer.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
    }
  }

  // The verdict is certain now. The remaining keys only show the extent of the damage.
  void give_up(const checker::Event& completion, const std::string& missing, bool tried_other_nodes) {
    const std::string subject =
        completion.key ? "key " + *completion.key : fmt::format("{:.100}", to_string(completion.value));
    const std::string unreadable = fmt::format("reading {} fails with {}{}", subject, completion.error,
                                               tried_other_nodes ? "" : ", although another node serves it");
    result_.is_loss = !missing.empty();
    result_.failure =
        fmt::format("{} (at {}, event {})", result_.is_loss ? missing : unreadable, completion.node, completion.index);
    deadline_ = Clock::now() + counting_time;
  }

  RecordedClient& client_of(Reader& reader) {
    if (const auto found = reader.clients.find(reader.node); found != reader.clients.end()) return found->second;
    if (reader.clients.size() * node_count_ > 100) reader.clients.clear();  // a large cluster would exhaust descriptors
    const Endpoint& endpoint = nodes_.endpoints[reader.node];
    const ClientOptions client{.client = nodes_.client,
                               .node = endpoint.node,
                               .address = endpoint.address,
                               .value_bytes = options_.value_bytes};
    return reader.clients.try_emplace(reader.node, std::vector{client}, tasks_.io(), recorder_).first->second;
  }

  const AskOptions& nodes_;
  const std::vector<workloads::Operation>& reads_;
  const ReadBackOptions& options_;
  Recorder& recorder_;
  const std::size_t node_count_ = nodes_.endpoints.size();
  ProcessNumbers processes_{nodes_.first_process};
  ClientTasks tasks_;
  std::vector<std::optional<std::size_t>> served_by_ = std::vector<std::optional<std::size_t>>(reads_.size());
  std::vector<bool> required_;  // decided beforehand, because a drain is itself an acknowledged write
  std::size_t next_ = 0;
  Clock::time_point deadline_;
  ReadBack result_;
};

ReadBack read_back(const AskOptions& nodes, const std::vector<workloads::Operation>& reads,
                   const ReadBackOptions& options, Recorder& recorder) {
  return KeyReaders(nodes, reads, options, recorder).run();
}

}  // namespace ordeal::harness
