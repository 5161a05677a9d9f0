#include "simulator/supervisor/tracee.h"

#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <system_error>

#include "os/descriptor.h"

namespace ordeal::simulator {
namespace {

constexpr Word no_call = ~Word{0}, syscall_bytes = 2;

[[noreturn]] void throw_lost(pid_t thread, int error) {
  throw std::system_error(error, std::generic_category(),
                          fmt::format("the simulator lost thread {}; check whether memory ran out", thread));
}

void control(__ptrace_request request, pid_t thread, Word address, auto data) {
  if (::ptrace(request, thread, address, data) != 0) throw_lost(thread, errno);
}

}  // namespace

int await_report(pid_t thread) {
  int status = 0;
  if (TEMP_FAILURE_RETRY(::waitpid(thread, &status, __WALL)) < 0) throw_lost(thread, errno);
  return status;
}

void Tracee::load_registers(bool is_at_entry) {
  control(PTRACE_GETREGS, id, 0, &registers);
  is_at_entry_ = is_at_entry;
}

void Tracee::store_registers() const {
  control(PTRACE_SETREGS, id, 0, &registers);
}

Arguments Tracee::arguments() const {
  return {registers.rdi, registers.rsi, registers.rdx, registers.r10, registers.r8, registers.r9};
}

long Tracee::execute(long call, const Arguments& values) {
  user_regs_struct changed = registers;
  changed.rdi = values[0], changed.rsi = values[1], changed.rdx = values[2];
  changed.r10 = values[3], changed.r8 = values[4], changed.r9 = values[5];
  if (std::exchange(is_at_entry_, false)) {
    changed.orig_rax = static_cast<Word>(call);
    control(PTRACE_SETREGS, id, 0, &changed);
    leave_call();
  } else {
    Word mask = 0, all = ~Word{0};  // no handler may run on the way back into the kernel
    control(PTRACE_GETSIGMASK, id, sizeof mask, &mask);
    control(PTRACE_SETSIGMASK, id, sizeof all, &all);
    changed.orig_rax = no_call;
    changed.rax = static_cast<Word>(call);
    changed.rip -= syscall_bytes;
    control(PTRACE_SETREGS, id, 0, &changed);
    leave_call();  // stops at the entry
    leave_call();
    control(PTRACE_SETSIGMASK, id, sizeof mask, &mask);
  }
  control(PTRACE_GETREGS, id, 0, &changed);
  return static_cast<long>(changed.rax);
}

void Tracee::leave_call() const {
  constexpr int syscall_stop = SIGTRAP | 0x80;
  for (int status = 0; WSTOPSIG(status) != syscall_stop;) {
    control(PTRACE_SYSCALL, id, 0, 0L);
    status = await_report(id);
    if (!WIFSTOPPED(status) || (WSTOPSIG(status) & ~0x80) != SIGTRAP) throw_lost(id, ESRCH);
  }
}

void Tracee::set_result(long result) {
  registers.orig_rax = no_call;
  registers.rax = static_cast<Word>(result);
  store_registers();
}

void Tracee::pass_to_kernel() {
  if (is_at_entry_) return;
  registers.rip -= syscall_bytes;
  set_result(number());  // which the repeated instruction takes as the call's number
}

void Tracee::resume(int signal, bool single_step) const {
  control(single_step ? PTRACE_SINGLESTEP : PTRACE_CONT, id, 0, long{signal});
}

void Tracee::read(Word address, void* into, std::size_t size) const {
  const iovec here{into, size}, there{reinterpret_cast<void*>(address), size};
  if (::process_vm_readv(id, &here, 1, &there, 1, 0) != static_cast<ssize_t>(size)) throw BadAddress();
}

void Tracee::write_bytes(Word address, std::string_view bytes) const {
  const iovec here{const_cast<char*>(bytes.data()), bytes.size()},
      there{reinterpret_cast<void*>(address), bytes.size()};
  if (::process_vm_writev(id, &here, 1, &there, 1, 0) != std::ssize(bytes)) throw BadAddress();
}

bool Tracee::patch(Word address, std::string_view bytes) const {
  return os::open_file(fmt::format("/proc/{}/mem", id), O_RDWR).write_at(address, bytes);
}

std::string Tracee::proc_file(std::string_view name) const {
  return os::open_file(fmt::format("/proc/{}/{}", id, name)).read_rest();
}

}  // namespace ordeal::simulator
