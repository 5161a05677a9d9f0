#include "simulator/supervisor/shared_page.h"

#include <elf.h>
#include <linux/seccomp.h>
#include <sys/auxv.h>
#include <sys/shm.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cassert>
#include <cstring>
#include <map>
#include <system_error>

#include "nemesis/inject/clock/vdso.h"

// This code is copied to the start of the page, and may run on any stack. Clocks other than the wall clocks (IDs 0, 5
// and 11) and the monotonic clocks (1, 4, 6 and 7) are left to the system call.
asm(R"(
  .pushsection .rodata
page_clock_gettime:
  mov $0x70001000, %ecx
  cmp $11, %edi
  ja 3f
  lea 24(%rcx), %rdx
  mov $0xd2, %eax
  bt %edi, %eax
  jc 1f
  lea 40(%rcx), %rdx
  mov $0x821, %eax
  bt %edi, %eax
  jnc 3f
1:
  decq 16(%rcx)
  js 2f
  incq 8(%rdx)
  mov 8(%rcx), %rax
  xadd %rax, (%rcx)
  add (%rdx), %rax
  xor %edx, %edx
  mov $1000000000, %ecx
  div %rcx
  mov %rax, (%rsi)
  mov %rdx, 8(%rsi)
  xor %eax, %eax
  ret
2:
  mov $24, %eax  # sched_yield
  syscall
  jmp page_clock_gettime
3:
  mov $228, %eax  # clock_gettime
  syscall
  ret

page_gettimeofday:
  test %rsi, %rsi
  jz 1f
  movq $0, (%rsi)
1:
  test %rdi, %rdi
  jz 2f
  mov %rdi, %rsi
  xor %edi, %edi
  call page_clock_gettime
  mov %edx, %eax
  xor %edx, %edx
  mov $1000, %ecx
  div %ecx
  mov %rax, 8(%rsi)
2:
  xor %eax, %eax
  ret

page_time:
  push %rdi
  sub $16, %rsp
  mov %rsp, %rsi
  xor %edi, %edi
  call page_clock_gettime
  pop %rax
  pop %rdx
  pop %rdi
  test %rdi, %rdi
  jz 1f
  mov %rax, (%rdi)
1:
  ret

page_timerfd_settime:
  mov $0x70001000, %ecx
  cmp 56(%rcx), %edi
  jne 5f
  mov %esi, %eax  # no flags, no interval, and a time that cannot overflow
  or (%rdx), %rax
  or 8(%rdx), %rax
  jnz 5f
  cmpq $1000000, 16(%rdx)
  ja 5f
  imul $1000000000, 16(%rdx), %r8
  add 24(%rdx), %r8
  jz 1f
  add (%rcx), %r8
1:
  xchg %r8, 64(%rcx)
  test %r10, %r10  # the old value
  jz 3f
  mov %rax, (%r10)
  mov %rax, 8(%r10)
  sub (%rcx), %r8
  cmovg %r8, %rax
  xor %edx, %edx
  mov $1000000000, %esi
  div %rsi
  mov %rax, 16(%r10)
  mov %rdx, 24(%r10)
3:
  btrq $0, 72(%rcx)
  jnc 4f
  lea -8(%rsp), %rax  # preadv2(descriptor, {8 bytes}, 1, -1, 0, RWF_NOWAIT) clears the counter
  lea -24(%rsp), %rsi
  mov %rax, (%rsi)
  movq $8, 8(%rsi)
  mov $1, %edx
  mov $-1, %r10
  mov $8, %r9d
  mov $327, %eax
  syscall
4:
  xor %eax, %eax
  ret
5:
  mov $286, %eax  # timerfd_settime
  syscall
  ret

page_getcpu:
  mov $309, %eax  # getcpu
  syscall
  ret

page_getrandom:
  mov $-38, %rax  # ENOSYS for the query at a program's start, after which it uses the system call
  cmp $-1, %r8
  je 1f
  mov $318, %eax  # getrandom, for the harness, whose glibc made that query before the simulation
  syscall
1:
  ret
page_code_end:
  .popsection
)");
extern "C" [[gnu::visibility("hidden")]] const char page_clock_gettime[], page_gettimeofday[], page_time[],
    page_timerfd_settime[], page_getcpu[], page_getrandom[], page_code_end[];

namespace ordeal::simulator {
namespace {

constexpr Word page_address = 0x7000'0000;  // the sanitizers allow it, and it fits into a short jump

struct PageLayout {
  std::array<char, 4096> code;
  PageClock clock;
  sock_fprog program;
  std::array<sock_filter, 512> filter;
  std::array<Word, 32> arguments;
  std::size_t links;
  std::array<Network::Counts, 256> counts;
};

PageLayout& layout() {
  return *reinterpret_cast<PageLayout*>(page_address);
}

Word code_offset(const char* label) {
  return reinterpret_cast<Word>(label) - reinterpret_cast<Word>(page_clock_gettime);
}

std::string jump_to(const char* function) {
  const auto target = static_cast<std::uint32_t>(page_address + code_offset(function));
  std::string code = "\xb8....\xff\xe0";  // mov $target, %eax; jmp *%rax
  std::memcpy(&code[1], &target, sizeof target);
  return code;
}

void require_page(long result, const char* what) {
  if (result < 0) throw std::system_error(static_cast<int>(-result), std::generic_category(), what);
}

}  // namespace

// System V memory can be attached with one call, whatever file system the program sees.
SharedPage::SharedPage(std::span<const sock_filter> filter)
    : segment_(::shmget(IPC_PRIVATE, sizeof(PageLayout), 0777)), filter_(filter.begin(), filter.end()) {
  if (segment_ < 0 || ::shmat(segment_, &layout(), SHM_EXEC) != &layout())
    require_page(-errno, "the simulator cannot create executable shared memory");
  std::memcpy(layout().code.data(), page_clock_gettime, code_offset(page_code_end));

  const std::map<std::string, const char*> replacements{{"__vdso_clock_gettime", page_clock_gettime},
                                                        {"__vdso_gettimeofday", page_gettimeofday},
                                                        {"__vdso_time", page_time},
                                                        {"__vdso_getcpu", page_getcpu},
                                                        {"__vdso_getrandom", page_getrandom}};
  const auto* vdso = reinterpret_cast<const Elf64_Ehdr*>(::getauxval(AT_SYSINFO_EHDR));
  if (vdso == nullptr) return;
  for (const auto& symbol : nemesis::vdso_symbols({reinterpret_cast<const std::byte*>(vdso), vdso->e_shoff})) {
    if (replacements.contains(symbol.name))
      vdso_patches_.emplace_back(symbol.value, jump_to(replacements.at(symbol.name)));
  }
}

PageClock& SharedPage::clock() const {
  return layout().clock;
}

void SharedPage::attach(Tracee& program, bool with_filter) const {
  const Word entry = program.registers.rip;
  const auto original = program.read<std::array<char, 2>>(entry);
  if (!program.patch(entry, "\x0f\x05")) require_page(-errno, "the simulator cannot write to a program");
  program.registers.rip += original.size();
  require_page(program.execute(SYS_shmat, {static_cast<Word>(segment_), page_address, SHM_EXEC}),
               "the simulator cannot map its clock into a program");
  if (with_filter) add_filter(program, filter_);
  program.patch(entry, {original.data(), original.size()});
  program.registers.rip = entry;
  program.set_result(0);
  redirect_vdso(program);
}

// Changes the code rather than the symbols, because the harness has resolved those long ago.
void SharedPage::redirect_vdso(const Tracee& process) const {
  const Word vdso = auxiliary_value(process, AT_SYSINFO_EHDR);
  for (const auto& [offset, code] : vdso_patches_) {
    if (!process.patch(vdso + offset, code)) require_page(-errno, "the simulator cannot patch the vDSO of a program");
  }
}

std::array<Word, 32>& shared_arguments() {
  return layout().arguments;
}

void add_filter(Tracee& thread, std::span<const sock_filter> filter) {
  assert(filter.size() <= layout().filter.size());
  std::ranges::copy(filter, layout().filter.begin());
  layout().program = {static_cast<unsigned short>(filter.size()), layout().filter.data()};
  const Arguments arguments{SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW | SECCOMP_FILTER_FLAG_TSYNC,
                            reinterpret_cast<Word>(&layout().program)};
  require_page(thread.execute(SYS_seccomp, arguments), "the simulator cannot intercept the calls of a program");
}

Network::Counts& new_shared_counts() {
  return layout().counts.at(layout().links++);
}

void redirect_timer_call(const Tracee& thread) {
  using namespace std::string_view_literals;
  // mov %rcx, %r10; mov $286, %eax; syscall; cmp $-4096, %rax; ja ...; ret
  constexpr auto wrapper = "\x49\x89\xca\xb8\x1e\x01\x00\x00\x0f\x05\x48\x3d\x00\xf0\xff\xff\x77"sv;
  const auto code = thread.read_array<char>(thread.registers.rip - 10, wrapper.size() + 2);
  if (std::string_view(code.data(), wrapper.size()) != wrapper || code.back() != '\xc3') return;
  std::string call = jump_to(page_timerfd_settime);
  call.back() = '\xd0';  // call *%rax
  thread.patch(thread.registers.rip - call.size(), call);
}

Word auxiliary_value(const Tracee& process, Word type) {
  const std::string entries = process.proc_file("auxv");
  Elf64_auxv_t entry{};
  for (std::size_t at = 0; at + sizeof entry <= entries.size(); at += sizeof entry) {
    std::memcpy(&entry, &entries[at], sizeof entry);
    if (entry.a_type == type) return entry.a_un.a_val;
  }
  return 0;
}

}  // namespace ordeal::simulator
