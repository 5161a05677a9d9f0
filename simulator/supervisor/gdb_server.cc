#include "simulator/supervisor/gdb_server.h"

#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>

#include <bit>
#include <numeric>
#include <system_error>

#include "nemesis/inject/disk/call_memory.h"
#include "simulator/supervisor/machine.h"

namespace ordeal::simulator {
namespace {

constexpr std::size_t max_reply_bytes = 4096;

std::string to_hex(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) text += fmt::format("{:02x}", static_cast<std::uint8_t>(byte));
  return text;
}

// Parses "1f" or "1f,20".
std::pair<Word, Word> hex_numbers(const std::string& request, std::size_t from) {
  std::pair<Word, Word> numbers;
  std::sscanf(request.c_str() + std::min(from, request.size()), "%lx,%lx", &numbers.first, &numbers.second);
  return numbers;
}

std::string registers_in_hex(pid_t id) {
  Tracee thread(id);
  thread.load_registers();
  const user_regs_struct& all = thread.registers;
  std::string text;
  for (const Word value : {all.rax, all.rbx, all.rcx, all.rdx, all.rsi, all.rdi, all.rbp, all.rsp, all.r8, all.r9,
                           all.r10, all.r11, all.r12, all.r13, all.r14, all.r15, all.rip})
    text += to_hex({reinterpret_cast<const char*>(&value), 8});
  for (const Word value : {all.eflags, all.cs, all.ss, all.ds, all.es, all.fs, all.gs})
    text += to_hex({reinterpret_cast<const char*>(&value), 4});
  return text;
}

// The request ends in ":OFFSET,LENGTH".
std::string requested_part(const std::string& request, std::string_view whole) {
  const auto [offset, length] = hex_numbers(request, request.rfind(':') + 1);
  if (offset >= whole.size()) return "l";
  std::string reply = "m";
  for (const char byte : whole.substr(offset, std::min(length, max_reply_bytes) / 2)) {
    const bool is_special = std::string_view("#$}*").find(byte) != std::string_view::npos;
    reply += is_special ? std::string{'}', static_cast<char>(byte ^ 0x20)} : std::string{byte};
  }
  return reply;
}

constexpr std::size_t address_registers = 4, status_register = 6, control_register = 7;

std::size_t debug_register(std::size_t number) {
  return offsetof(user, u_debugreg) + number * sizeof(Word);
}

int gdb_number_of(int signal) {
  return signal == SIGBUS ? 10 : signal;  // the other signals that end servers have their numbers of Linux
}

}  // namespace

GdbServer::GdbServer(Machine& machine) : machine_(machine), timer_(machine.agenda, [this] { check_in(); }) {
  timer_.set(machine.clock_start + machine.options.debug->at);
}

// Looks for a process to debug, and later for Ctrl-C. Behind a launcher, the server has the most threads or is newest.
void GdbServer::check_in() {
  timer_.set(machine_.now() + std::chrono::milliseconds(10));
  if (process_ != nullptr) {
    char byte = 0;
    if (::recv(connection_.get(), &byte, 1, MSG_DONTWAIT) == 1 && byte == '\x03')
      stop(*process_->threads.front(), SIGINT);
    return;
  }
  for (const auto& [id, process] : machine_.processes) {
    if (process->host->number != machine_.options.debug->host) continue;
    if (process_ == nullptr || process->threads.size() >= process_->threads.size()) process_ = process.get();
  }
  if (process_ == nullptr) return;
  accept_gdb();
  stop_reason_ = fmt::format("T00thread:{:x};", selected_ = process_->id);
  serve();
}

void GdbServer::accept_gdb() {
  const std::string& path = machine_.options.debug->socket;
  sockaddr_un address{AF_UNIX, {}};
  (path + ".new").copy(address.sun_path, sizeof address.sun_path - 1);
  const os::Descriptor listener(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (::bind(listener.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      ::listen(listener.get(), 1) != 0 || std::rename(address.sun_path, path.c_str()) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot listen for gdb at " + path);
  connection_ = os::Descriptor(static_cast<int>(TEMP_FAILURE_RETRY(::accept(listener.get(), nullptr, nullptr))));
}

int GdbServer::on_signal(Thread& thread, int signal) {
  if (&thread.process != process_) return signal;
  if (signal == SIGTRAP) {
    siginfo_t cause{};
    ::ptrace(PTRACE_GETSIGINFO, thread.id, 0, &cause);
    thread.load_registers();
    const bool at_breakpoint = cause.si_code == SI_KERNEL && breakpoints_.contains(--thread.registers.rip);
    if (at_breakpoint) thread.store_registers();
    const std::optional<Word> watched = hit_watchpoint(thread);
    if (!at_breakpoint && !watched && !is_stepping(thread)) return signal;
    stop(thread, SIGTRAP, at_breakpoint ? "swbreak:;" : watched ? fmt::format("watch:{:x};", *watched) : "");
    return 0;
  }
  if (std::ranges::count(std::array{SIGABRT, SIGSEGV, SIGBUS, SIGILL, SIGFPE}, signal) > 0)
    stop(thread, gdb_number_of(signal));
  return signal;
}

void GdbServer::process_forked(const Process& parent, const Thread& child) const {
  if (&parent != process_) return;
  for (const auto& [address, original] : breakpoints_) child.patch(address, {&original, 1});
}

void GdbServer::process_ended(const Process& process, int wait_status) {
  if (&process != process_) return;
  send(WIFEXITED(wait_status) ? fmt::format("W{:02x}", WEXITSTATUS(wait_status))
                              : fmt::format("X{:02x}", gdb_number_of(WTERMSIG(wait_status))));
  while (receive()) send("");  // until gdb has closed the connection
  breakpoints_.clear();
  detach();
}

void GdbServer::stop(const Thread& thread, int gdb_signal, const std::string& cause) {
  selected_ = thread.id;
  stepping_ = 0;
  send(stop_reason_ = fmt::format("T{:02x}thread:{:x};{}", gdb_signal, thread.id, cause));
  serve();
}

void GdbServer::serve() {
  while (const std::optional<std::string> request = receive()) {
    const std::optional<std::string> reply = respond(*request);
    if (!reply) return;
    send(*reply);
  }
  detach();
}

void GdbServer::detach() {
  while (!breakpoints_.empty()) set_breakpoint(breakpoints_.begin()->first, false);
  while (!watchpoints_.empty()) set_watchpoint(watchpoints_.front(), false);
  process_ = nullptr;
  stepping_ = 0;
  timer_.set(never);
}

// An empty reply means that the request is not supported.
std::optional<std::string> GdbServer::respond(const std::string& request) {
  const auto thread_at = [&](std::size_t from) {
    return machine_.find_thread(static_cast<pid_t>(hex_numbers(request, from).first));
  };
  if (request == "vCont?") return "vCont;c;C;s;S";
  if (request.starts_with("vCont;")) {  // "vCont;s:1f;c" steps thread 1f
    const Thread* const named = thread_at(request.find(':') + 1);
    if (request[6] == 's' || request[6] == 'S') stepping_ = named != nullptr ? named->id : selected_;
    return std::nullopt;
  }
  if (request.starts_with("Z0,") || request.starts_with("z0,"))
    return set_breakpoint(hex_numbers(request, 3).first, request[0] == 'Z');
  if (request.starts_with("Z2,") || request.starts_with("z2,"))
    return set_watchpoint(hex_numbers(request, 3), request[0] == 'Z');
  switch (request[0]) {
    case '?':
      return stop_reason_;
    case 'g':
      return registers_in_hex(selected_);
    case 'm':
      return read_memory(hex_numbers(request, 1).first, hex_numbers(request, 1).second);
    case 'H':
      if (request[1] == 'g' && thread_at(2) != nullptr) selected_ = thread_at(2)->id;
      return "OK";
    case 'T':
      return thread_at(1) != nullptr ? "OK" : "E01";
    case 'D':
      return "OK";
    case 'G':  // writes
    case 'M':
    case 'P':
      return "E01";
    default:
      return answer_query(request);
  }
}

std::string GdbServer::answer_query(const std::string& request) const {
  if (request.starts_with("qSupported")) return "PacketSize=2000;swbreak+;qXfer:auxv:read+;qXfer:exec-file:read+";
  if (request.starts_with("qXfer:auxv:")) return requested_part(request, process_->threads.front()->proc_file("auxv"));
  if (request.starts_with("qXfer:exec-file:"))
    return requested_part(request, nemesis::link_target(fmt::format("/proc/{}/exe", process_->id)).value_or(""));
  if (request.starts_with("qAttached")) return "1";
  if (request.starts_with("qRcmd,")) {  // `monitor time`
    return to_hex(fmt::format("virtual time: {:.6f} s\n",
                              std::chrono::duration<double>(machine_.now() - machine_.clock_start).count()));
  }
  if (request == "qsThreadInfo") return "l";
  if (request != "qfThreadInfo") return "";
  std::string threads;
  for (const Thread* thread : process_->threads)
    threads += fmt::format("{}{:x}", threads.empty() ? 'm' : ',', thread->id);
  return threads;
}

std::string GdbServer::set_breakpoint(Word address, bool is_set) {
  const Thread& thread = *process_->threads.front();
  if (is_set == breakpoints_.contains(address)) return "OK";
  if (!is_set) {
    const char original = breakpoints_.extract(address).mapped();
    return thread.patch(address, {&original, 1}) ? "OK" : "E01";
  }
  char original = 0;
  if (!nemesis::read_memory(thread.id, address, &original, 1) || !thread.patch(address, "\xcc")) return "E01";
  breakpoints_[address] = original;
  return "OK";
}

std::string GdbServer::set_watchpoint(std::pair<Word, Word> range, bool is_set) {
  const auto [address, size] = range;
  std::erase(watchpoints_, range);
  const bool fits =
      watchpoints_.size() < address_registers && size <= 8 && std::has_single_bit(size) && address % size == 0;
  if (is_set && !fits) return "E01";
  if (is_set) watchpoints_.push_back(range);
  for (const Thread* thread : process_->threads) load_watchpoints(*thread);
  return "OK";
}

void GdbServer::load_watchpoints(const Thread& thread) const {
  if (&thread.process != process_) return;
  constexpr Word enabled = 1, on_write = 1;
  Word control = 0;
  ::ptrace(PTRACE_POKEUSER, thread.id, debug_register(control_register), control);
  for (std::size_t number = 0; number < watchpoints_.size(); ++number) {
    const auto [address, size] = watchpoints_[number];
    ::ptrace(PTRACE_POKEUSER, thread.id, debug_register(number), address);
    const Word length = size == 8 ? 2 : size - 1;
    control |= enabled << 2 * number | (length << 2 | on_write) << (16 + 4 * number);
  }
  ::ptrace(PTRACE_POKEUSER, thread.id, debug_register(control_register), control);
}

std::optional<Word> GdbServer::hit_watchpoint(const Thread& thread) const {
  const auto hits = static_cast<Word>(::ptrace(PTRACE_PEEKUSER, thread.id, debug_register(status_register), 0L));
  ::ptrace(PTRACE_POKEUSER, thread.id, debug_register(status_register), 0L);
  const auto number = static_cast<std::size_t>(std::countr_zero(hits));
  return number < watchpoints_.size() ? std::optional(watchpoints_[number].first) : std::nullopt;
}

std::string GdbServer::read_memory(Word address, Word size) const {
  std::string bytes =
      os::open_file(fmt::format("/proc/{}/mem", process_->id)).read_at(address, std::min(size, max_reply_bytes));
  for (const auto& [at, original] : breakpoints_) {
    if (at - address < bytes.size()) bytes[at - address] = original;
  }
  return bytes.empty() ? "E01" : to_hex(bytes);
}

// A packet is "$DATA#CHECKSUM". The socket is reliable, so everything between packets is skipped.
std::optional<std::string> GdbServer::receive() const {
  std::string packet;
  for (char byte = 0; connection_.read_some({&byte, 1}) == 1;) {
    if (byte == '#') return connection_.write_all("+") ? std::optional(packet) : std::nullopt;
    packet += byte;
    if (byte == '$') packet.clear();
  }
  return std::nullopt;
}

void GdbServer::send(std::string_view packet) const {
  connection_.write_all(fmt::format("${}#{:02x}", packet, std::accumulate(packet.begin(), packet.end(), 0) & 0xff));
}

}  // namespace ordeal::simulator
