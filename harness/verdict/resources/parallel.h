// Jobs on several threads; the pure checker asks for them by LinearizableOptions::in_parallel. Any thread.

#pragma once

#include <condition_variable>
#include <cstddef>
#include <exception>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace ordeal::harness {

// The number of processors of the machine, or of those that this process may use; at least 1.
std::size_t processors();

using Job = std::function<void(std::size_t)>;

// Threads that wait for jobs; they start with the first jobs. On a busy machine nobody waits for a thread that does not
// get to run: the caller does the work meanwhile.
class Crew {
 public:
  explicit Crew(std::size_t threads) : threads_(threads) {}
  ~Crew();
  Crew(const Crew&) = delete;
  Crew& operator=(const Crew&) = delete;

  // Calls job(0) ... job(jobs - 1) on at most `threads` threads, one of which is the caller's; each job goes to the
  // first thread that is free. Returns when all jobs have ended. After each job, ended(i) is called, never by two
  // threads at once. If a job throws, no further jobs are started, and the first exception is thrown again here. A job
  // must not call run().
  void run(std::size_t jobs, const Job& job, const Job& ended);

 private:
  using Lock = std::unique_lock<std::mutex>;
  void take_jobs(Lock& lock);

  const std::size_t threads_;
  std::mutex one_at_a_time_;  // held by a caller during run()
  std::mutex mutex_;          // guards what follows, and calls of `ended`
  std::condition_variable jobs_came_, jobs_ended_;
  std::size_t jobs_ = 0, next_ = 0, running_ = 0;
  const Job* job_ = nullptr;
  const Job* ended_ = nullptr;
  std::exception_ptr failure_;
  bool over_ = false;
  std::vector<std::thread> others_;
};

}  // namespace ordeal::harness
