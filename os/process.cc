#include "os/process.h"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

// Boost.Process 1.81 uses these without including them.
// clang-format off
#include <boost/optional.hpp>
#include <boost/type_traits.hpp>
// clang-format on

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/process/v2/environment.hpp>
#include <boost/process/v2/process_handle.hpp>
#include <boost/process/v2/start_dir.hpp>
#include <boost/process/v2/stdio.hpp>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <mutex>
#include <span>
#include <system_error>
#include <tuple>

#include "os/log.h"

#ifdef BOOST_PROCESS_V2_SEPARATE_COMPILATION
#include <boost/process/v2/src.hpp>
#include "os/exit_status.h"
#endif

namespace ordeal::os {
namespace {

namespace bp = boost::process::v2;

// What a child reports if it cannot become the program.
struct Failure {
  const char* step = "cannot be started";
  int error = errno;
};

[[noreturn]] void throw_failure(const std::string& program, Failure failure) {
  throw std::system_error(failure.error, std::generic_category(), fmt::format("{}: {}", program, failure.step));
}

std::vector<std::string> environment_with(const std::map<std::string, std::string>& added, bool inherits) {
  std::vector<std::string> variables;
  for (char** variable = ::environ; inherits && *variable != nullptr; ++variable)
    if (!added.contains(std::string(*variable, std::strcspn(*variable, "=")))) variables.emplace_back(*variable);
  for (const auto& [name, value] : added) variables.push_back(name + '=' + value);
  return variables;
}

// The quotes also show the redaction where a password with spaces ends.
std::string command_text(const Command& command) {
  std::string text;
  for (const std::string& argument : command.arguments)
    text += argument.find(' ') == std::string::npos ? fmt::format(" {}", argument) : fmt::format(" '{}'", argument);
  return text.substr(1);
}

// Ignored and blocked signals would survive exec.
void reset_signals() {
  for (int number = 1; number < NSIG; ++number) ::signal(number, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
}

// If the parent runs without its standard streams, any descriptor may be 0, 1 or 2, and must first move out of the way.
int above_standard_streams(int descriptor) {
  return descriptor > STDERR_FILENO ? descriptor : ::fcntl(descriptor, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
}

int stream_source(int descriptor) {
  return above_standard_streams(descriptor < 0 ? ::open("/dev/null", O_RDWR | O_CLOEXEC) : descriptor);
}

// fork() would copy the page tables, and make every thread of the parent fault on each page that it writes next.
// posix_spawn() cannot enter namespaces or install a seccomp filter.
[[gnu::noinline]] pid_t vfork_into(const std::function<void()>& child) {
  sigset_t all, before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);  // a handler in the child would change the parent's memory
  const pid_t pid = ::vfork();                    // NOLINT(bugprone-unsafe-functions): posix_spawn cannot run our setup
  if (pid == 0) {
    child();
    ::_exit(127);
  }
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return pid;
}

// Some launchers leave SIGCHLD ignored. The kernel would then discard the exit status of every child.
void keep_exit_statuses() {
  struct sigaction action{};
  if (::sigaction(SIGCHLD, nullptr, &action) == 0 && action.sa_handler == SIG_IGN) ::signal(SIGCHLD, SIG_DFL);
}

// The stock launchers call exit() in a child that fails, close inherited descriptors, and do not name the failed step.
class Launcher : bp::posix::default_launcher {
 public:
  explicit Launcher(const Command& command)
      : command_(command), program_(command.arguments.front()), directory_(command.directory) {}

  pid_t launch() {
    keep_exit_statuses();
    const char* const* arguments = build_argv_(program_, std::span(command_.arguments).subspan(1));
    const std::vector<std::string> variables = environment_with(command_.environment, command_.inherits_environment);
    bp::process_environment environment(variables);
    std::ignore = environment.on_setup(*this, program_, arguments);  // it only stores a pointer
    Pipe report;  // rather than a variable, because ThreadSanitizer and QEMU turn vfork() into fork()
    pid = vfork_into([&, parent = ::getpid()] {
      const int to_parent = above_standard_streams(report.write_end.get());
      const Failure failure = execute(arguments, parent);
      std::ignore = ::write(to_parent, &failure, sizeof failure);
    });
    Failure failure;
    if (pid > 0) {
      report.write_end.close();
      if (report.read_end.read_some({reinterpret_cast<char*>(&failure), sizeof failure}) == 0) return pid;
      TEMP_FAILURE_RETRY(::waitpid(pid, nullptr, 0));
    }
    throw_failure(program_.native(), failure);
  }

 private:
  // Runs in the child, so it must not allocate. Returns only on failure.
  Failure execute(const char* const* arguments, pid_t parent) {
    if (command_.own_session) ::setsid();
    // The parent may have ended before prctl() took effect.
    if (command_.dies_with_thread && (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::getppid() != parent)) return {};
    reset_signals();
    bp::process_stdio streams{stream_source(command_.input), stream_source(command_.output),
                              stream_source(command_.errors)};
    if (streams.on_exec_setup(*this, program_, arguments)) return {"cannot redirect its input and output"};
    if (!command_.directory.empty() && directory_.on_exec_setup(*this, program_, arguments))
      return {"cannot change to its working directory"};
    if (const char* step = command_.before_exec ? command_.before_exec() : nullptr) return {step};
    if (command_.at_first_instruction && ::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0)
      return {"cannot be traced"};
    // execvpe() would pass a binary for another architecture to the shell.
    const auto exec = std::strchr(arguments[0], '/') == nullptr ? ::execvpe : ::execve;
    exec(arguments[0], const_cast<char* const*>(arguments), const_cast<char* const*>(env));
    return {"cannot be executed"};
  }

  const Command& command_;
  bp::filesystem::path program_;
  bp::process_start_dir directory_;
};

// A handle needs a context, which takes three descriptors, so the children of a thread share one. It is never run:
// async_wait() would consume the ptrace stops of a node that another thread traces.
std::shared_ptr<boost::asio::io_context> context_of_thread() {
  thread_local std::weak_ptr<boost::asio::io_context> shared;
  auto context = shared.lock();
  if (!context) shared = context = std::make_shared<boost::asio::io_context>();
  return context;
}

}  // namespace

// It holds a handle, because the destructor of bp::process uses the ID even after the child was reaped.
struct Process::Child {
  explicit Child(pid_t pid) try : pidfd(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0))) {
    Descriptor watched(pidfd >= 0 ? pidfd : ::eventfd(0, EFD_CLOEXEC));  // a handle needs one even before Linux 5.3
    handle.emplace(context->get_executor(), pid, watched.get());
    watched.release();
  } catch (const boost::system::system_error& error) {
    ::kill(pid, SIGKILL);
    TEMP_FAILURE_RETRY(::waitpid(pid, nullptr, 0));
    throw std::system_error(error.code().value(), std::generic_category(), "cannot watch a child process");
  }

  ~Child() { signal_when_closed(0); }

  // When one end of a pipe is closed, the kernel signals the owner of the other end. Either may be closed first.
  void signal_when_closed(pid_t owner) const {
    if (!lifeline) return;
    for (const int end : {lifeline->read_end.get(), lifeline->write_end.get()}) {
      ::fcntl(end, F_SETOWN, owner);
      ::fcntl(end, F_SETSIG, SIGKILL);
      ::fcntl(end, F_SETFL, O_ASYNC);
    }
  }

  bool is_reaped() {
    const std::lock_guard lock(mutex);
    return !bp::process_is_running(status);
  }

  std::shared_ptr<boost::asio::io_context> context = context_of_thread();
  int pidfd;  // owned by the handle
  std::optional<bp::process_handle> handle;
  std::optional<Pipe> lifeline;
  std::recursive_mutex mutex;  // guards `status`
  int status = W_STOPCODE(0);  // Boost.Process takes a stopped child for running
};

Process::Process(std::unique_ptr<Child> child) : child_(std::move(child)) {}

// After the delegation, an exception runs the destructor.
Process::Process(const Command& command) : Process(std::make_unique<Child>(Launcher(command).launch())) {
  log_debug("process {} started: {}", pid(), command_text(command));
  if (command.group_dies_with_parent) child_->lifeline.emplace();
  child_->signal_when_closed(-pid());
  if (!command.at_first_instruction) return;
  const std::string& program = command.arguments.front();
  if (const int status = wait(); !WIFSTOPPED(status)) throw_failure(program, {"was killed before it started", ESRCH});
  ::ptrace(PTRACE_SETOPTIONS, pid(), nullptr, PTRACE_O_EXITKILL);  // in case this thread ends meanwhile
  command.at_first_instruction(pid());
  if (::ptrace(PTRACE_DETACH, pid(), nullptr, nullptr) != 0) throw_failure(program, {"cannot detach from the process"});
}

Process Process::fork(const std::function<int()>& main) {
  keep_exit_statuses();
  std::fflush(nullptr);  // otherwise the copy could write buffered output a second time
  const pid_t child = ::fork();
  if (child < 0) throw std::system_error(errno, std::generic_category(), "cannot fork");
  const auto without_unwinding = [&]() noexcept { return main(); };  // the callers' frames belong to the parent
  if (child == 0) ::_exit(without_unwinding());
  log_debug("process {} started as a copy of ordeal", child);
  return Process(std::make_unique<Child>(child));
}

Process::Process(Process&& other) noexcept = default;

Process::~Process() {
  if (!child_) return;
  kill();
  const int status = wait();
  log_debug("process {} ended: {}", pid(), describe_status(status));
}

pid_t Process::pid() const {
  return child_->handle->id();
}

int Process::pollable() const {
  return child_->pidfd;
}

void Process::signal(int number) const {
  const std::lock_guard lock(child_->mutex);
  if (child_->is_reaped()) return;
  boost::system::error_code ignored;
  if (number == SIGKILL) return child_->handle->terminate(child_->status, ignored);
  if (number == SIGTERM) return child_->handle->request_exit(ignored);
  ::kill(pid(), number);
}

void Process::kill() const {
  const std::lock_guard lock(child_->mutex);
  if (!child_->is_reaped()) ::kill(-pid(), SIGKILL);  // Boost.Process has no process groups
  signal(SIGKILL);
}

bool Process::await_exit(std::chrono::milliseconds timeout) const {
  constexpr std::chrono::milliseconds interval{250};  // matters only where the kernel provides no pidfd
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (!child_->is_reaped() && !has_ended(pid())) {
    const auto now = std::chrono::steady_clock::now();
    if (now >= deadline) return false;
    await_ready(pollable(), POLLIN, std::min(deadline, now + interval));
  }
  return true;
}

int Process::wait() {
  const std::lock_guard lock(child_->mutex);
  boost::system::error_code error;
  if (!child_->is_reaped()) child_->handle->wait(child_->status, error);
  if (error) child_->status = 0;  // it was reaped elsewhere
  return child_->status;
}

std::optional<int> Process::wait_status() {
  return await_exit({}) ? std::optional(wait()) : std::nullopt;
}

Completed run(Command command, std::chrono::milliseconds timeout, std::string_view input) {
  const Descriptor in = memory_file(input), out = memory_file();
  command.input = in.get();
  command.output = command.errors = out.get();
  command.dies_with_thread = true;
  Process process(command);
  if (!process.await_exit(timeout)) process.kill();
  return {.wait_status = process.wait(), .output = out.read_at(0, out.size())};
}

bool has_ended(pid_t child) {
  siginfo_t info{};
  if (::waitid(P_PID, static_cast<id_t>(child), &info, WEXITED | WNOHANG | WNOWAIT) != 0) return true;
  return info.si_pid == child && info.si_code != CLD_TRAPPED;  // a stop is reported if any of our threads traces it
}

ExitStatus::ExitStatus(std::string text) : text_(std::move(text)) {
  int number = 0;
  if (std::sscanf(text_.c_str(), "signal %3d", &number) == 1) signal_ = number;     // NOLINT(cert-err34-c)
  if (std::sscanf(text_.c_str(), "exit status %3d", &number) == 1) code_ = number;  // NOLINT(cert-err34-c)
}

bool ExitStatus::came_from_outside() const {
  return signal_ == SIGHUP || signal_ == SIGINT || signal_ == SIGKILL || signal_ == SIGTERM;
}

std::string describe_status(int wait_status) {
  return WIFSIGNALED(wait_status) ? fmt::format("signal {}", WTERMSIG(wait_status))
                                  : fmt::format("exit status {}", WEXITSTATUS(wait_status));
}

bool is_crash(int wait_status) {
  constexpr std::array signals{SIGABRT, SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP, SIGSYS};
  return WIFSIGNALED(wait_status) && std::ranges::count(signals, WTERMSIG(wait_status)) > 0;
}

}  // namespace ordeal::os
