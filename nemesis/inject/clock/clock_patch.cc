#include "nemesis/inject/clock/clock_patch.h"

#include <elf.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cassert>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <fstream>
#include <stdexcept>
#include <utility>
#include <vector>

#include "nemesis/inject/clock/clock_page.h"
#include "nemesis/inject/clock/clock_routine.h"
#include "nemesis/inject/clock/process_memory.h"
#include "nemesis/inject/clock/ptrace_stop.h"
#include "nemesis/inject/clock/vdso.h"

namespace ordeal::nemesis {
namespace {

[[noreturn]] void refuse(const std::string& what, const std::string& cure) {
  throw std::runtime_error(fmt::format("cannot control the clocks of the process: {}; {}", what, cure));
}

#if defined(__x86_64__)

constexpr std::uint16_t syscall_instruction = 0x050f;
constexpr std::size_t both_pages = 2 * page_distance;
constexpr const char* tracing_cure = "allow tracing of child processes: sudo sysctl -w kernel.yama.ptrace_scope=1";

// A child that is stopped under ptrace: its registers, its memory, and system calls that are made in its name.
class Tracee {
 public:
  explicit Tracee(pid_t pid) : pid_(pid), at_start_(registers()) {}

  // Also works where the program itself may not write; the page is copied for it then.
  void write_word(std::uint64_t at, std::uint64_t word) {
    if (ptrace(PTRACE_POKEDATA, pid_, at, word) != 0) refuse_ptrace("write to its memory");
  }
  std::uint64_t read_word(std::uint64_t at) {
    errno = 0;
    const long word = ptrace(PTRACE_PEEKDATA, pid_, at, nullptr);
    if (errno != 0) refuse_ptrace("read its memory");
    return static_cast<std::uint64_t>(word);
  }

  // Temporarily replaces the next instruction by a system call.
  std::uint64_t call(const char* name, long number, std::array<std::uint64_t, 6> arguments) {
    const std::uint64_t original = read_word(at_start_.rip);
    write_word(at_start_.rip, (original & ~std::uint64_t{0xffff}) | syscall_instruction);
    user_regs_struct changed = at_start_;
    changed.rax = static_cast<std::uint64_t>(number);
    changed.orig_rax = ~0ULL;  // keeps the kernel from restarting a system call
    changed.rdi = arguments[0];
    changed.rsi = arguments[1];
    changed.rdx = arguments[2];
    changed.r10 = arguments[3];
    changed.r8 = arguments[4];
    changed.r9 = arguments[5];
    set_registers(changed);
    resume();  // enters the call
    resume();  // leaves it
    const auto result = static_cast<std::int64_t>(registers().rax);
    set_registers(at_start_);
    write_word(at_start_.rip, original);
    if (result < 0 && result > -4096)
      refuse(fmt::format("{} failed in the process: {}", name, std::strerror(static_cast<int>(-result))),
             "allow the program to map executable memory (SELinux: execmem), or remove clock faults from the plan");
    return static_cast<std::uint64_t>(result);
  }

 private:
  [[noreturn]] void refuse_ptrace(const char* what) {
    refuse(fmt::format("ptrace cannot {}: {}", what, std::strerror(errno)), tracing_cure);
  }
  user_regs_struct registers() {
    user_regs_struct found{};
    if (ptrace(PTRACE_GETREGS, pid_, nullptr, &found) != 0) refuse_ptrace("read its registers");
    return found;
  }
  void set_registers(const user_regs_struct& wanted) {
    if (ptrace(PTRACE_SETREGS, pid_, nullptr, &wanted) != 0) refuse_ptrace("set its registers");
  }
  void resume() const {
    if (!run_to_system_call(pid_)) refuse("it exited during setup", "start the program manually to see why");
  }

  pid_t pid_;
  user_regs_struct at_start_;
};

std::uint64_t vdso_address(pid_t pid) {
  std::ifstream file(fmt::format("/proc/{}/auxv", pid), std::ios::binary);
  Elf64_auxv_t entry{};
  while (file.read(reinterpret_cast<char*>(&entry), sizeof entry))
    if (entry.a_type == AT_SYSINFO_EHDR) return entry.a_un.a_val;
  refuse("it has no vDSO", "boot the kernel without vdso=0");
}

// Reads as much as is mapped there; a vDSO has a few pages.
std::vector<std::byte> read_image(const ProcessMemory& memory, std::uint64_t address) {
  constexpr std::size_t page = 4096, most = 16 * page;
  std::vector<std::byte> image;
  while (image.size() < most) {
    const std::size_t before = image.size();
    image.resize(before + page);
    if (memory.read(address + before, std::span(image).subspan(before))) continue;
    image.resize(before);
    break;
  }
  return image;
}

// A function to redirect. Its symbol exists with and without the prefix "__vdso_".
struct Redirection {
  std::string_view name;
  std::size_t entry;                              // offset in the routine
  std::uint64_t ClockPage::* original = nullptr;  // where the routine finds the kernel's own function
};

// Returns the address of the first page. The second is shared, so that a fork can never miss a change of the setting.
std::uint64_t map_pages(Tracee& tracee) {
  constexpr std::uint64_t no_file = ~0ULL;
  const std::uint64_t code =
      tracee.call("mmap", SYS_mmap, {0, both_pages, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, no_file, 0});
  const std::uint64_t data = code + page_distance;
  // In two steps, because the disk filter intercepts writable shared mappings.
  tracee.call("mmap", SYS_mmap, {data, page_distance, PROT_READ, MAP_SHARED | MAP_ANONYMOUS | MAP_FIXED, no_file, 0});
  tracee.call("mprotect", SYS_mprotect, {data, page_distance, PROT_READ | PROT_WRITE, 0, 0, 0});
  return code;
}

#endif

}  // namespace

#if defined(__x86_64__)

std::uintptr_t control_clocks(pid_t stopped, const ClockSetting& setting) {
  const ClockRoutine routine = clock_routine();
  assert(!routine.code.empty() && routine.code.size() <= page_distance);
  const ProcessMemory memory(stopped);
  const std::uint64_t vdso = vdso_address(stopped);
  const std::vector<VdsoSymbol> symbols = vdso_symbols(read_image(memory, vdso));
  const std::array<Redirection, 3> redirections{{{"clock_gettime", routine.clock_gettime, &ClockPage::clock_gettime},
                                                 {"gettimeofday", routine.gettimeofday, &ClockPage::gettimeofday},
                                                 {"time", routine.time}}};
  Tracee tracee(stopped);
  const std::uint64_t code = map_pages(tracee);
  static std::atomic<std::uint64_t> pages = 0;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> new_values;  // written last, when nothing else can fail
  ClockPage page{.id = ++pages};
  page.slots[0].setting = setting;
  for (const VdsoSymbol& symbol : symbols) {
    for (const Redirection& redirection : redirections) {
      const bool plain = symbol.name == redirection.name;
      if (!plain && symbol.name != fmt::format("__vdso_{}", redirection.name)) continue;
      if (redirection.original != nullptr) page.*redirection.original = vdso + symbol.value;
      new_values.emplace_back(vdso + symbol.value_at, code + redirection.entry - vdso);
    }
  }
  if (page.clock_gettime == 0 || page.gettimeofday == 0)
    refuse("its vDSO lacks clock_gettime or gettimeofday", "use a kernel whose vDSO provides both");
  if (!memory.write(code, std::as_bytes(std::span(routine.code))) ||
      !memory.write(code + page_distance, std::as_bytes(std::span(&page, 1))))
    refuse(fmt::format("cannot write to /proc/PID/mem: {}", std::strerror(errno)), tracing_cure);
  tracee.call("mprotect", SYS_mprotect, {code, page_distance, PROT_READ | PROT_EXEC, 0, 0, 0});
  for (const auto& [address, value] : new_values) tracee.write_word(address, value);
  return code + page_distance;
}

std::optional<MappedClockPage> find_clock_page(pid_t process) try {
  const ProcessMemory memory(process);
  const std::uint64_t vdso = vdso_address(process);
  const std::vector<VdsoSymbol> symbols = vdso_symbols(read_image(memory, vdso));
  const auto symbol = std::ranges::find(symbols, "__vdso_clock_gettime", &VdsoSymbol::name);
  if (symbol == symbols.end()) return std::nullopt;
  const std::uintptr_t address = vdso + symbol->value - clock_routine().clock_gettime + page_distance;
  ClockPage page;
  if (!memory.read(address, std::as_writable_bytes(std::span(&page, 1))) || page.magic != ClockPage::right_magic)
    return std::nullopt;
  return MappedClockPage{address, page.id};
} catch (const std::runtime_error&) {
  return std::nullopt;
}

#else

std::optional<MappedClockPage> find_clock_page(pid_t) {
  return std::nullopt;
}

std::uintptr_t control_clocks(pid_t, const ClockSetting&) {
  refuse("this CPU architecture is not supported", "use x86-64, or remove clock faults from the plan");
}

#endif

}  // namespace ordeal::nemesis
