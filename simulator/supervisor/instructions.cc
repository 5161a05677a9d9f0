#include "simulator/supervisor/instructions.h"

#include <Zydis/Zydis.h>
#include <dlfcn.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <csignal>
#include <optional>
#include <sstream>

namespace ordeal::simulator {
namespace {

// Loaded on demand, so that remote hosts and runs in real time do not need the library.
auto* disassembler() {
  static void* const library = ::dlopen(ZYDIS_LIBRARY, RTLD_NOW);
  static void* const function = library == nullptr ? nullptr : ::dlsym(library, "ZydisDisassembleIntel");
  return reinterpret_cast<decltype(&ZydisDisassembleIntel)>(function);
}

std::optional<ZydisDecodedInstruction> decode(std::string_view code, std::size_t at) {
  ZydisDisassembledInstruction decoded;
  const ZyanStatus status = disassembler()(ZYDIS_MACHINE_MODE_LONG_64, 0, code.data() + at, code.size() - at, &decoded);
  return ZYAN_SUCCESS(status) ? std::optional(decoded.info) : std::nullopt;
}

bool arrives_at_random_instruction(std::string_view code, std::size_t from, std::size_t end) {
  std::optional<ZydisDecodedInstruction> last;
  for (; from < end; from += last ? last->length : 1) last = decode(code, from);
  return from == end && last && (last->mnemonic == ZYDIS_MNEMONIC_RDRAND || last->mnemonic == ZYDIS_MNEMONIC_RDSEED);
}

bool tests_carry_soon(std::string_view code, std::size_t from) {
  for (int left = 8; left > 0; --left) {
    const auto next = decode(code, from);
    if (!next) return false;
    if (next->cpu_flags != nullptr && (next->cpu_flags->tested & ZYDIS_CPUFLAG_CF) != 0) return true;
    from += next->length;
  }
  return false;
}

bool emulate_timestamp(Tracee& thread, Time now) {
  user_regs_struct& registers = thread.registers;
  const auto bytes = thread.read<std::array<char, 3>>(registers.rip);
  const std::string_view code(bytes.data(), bytes.size());
  const bool with_cpu = code == "\x0f\x01\xf9";  // RDTSCP
  if (!with_cpu && !code.starts_with("\x0f\x31")) return false;
  registers.rax = static_cast<std::uint32_t>(now.count());
  registers.rdx = static_cast<Word>(now.count()) >> 32;
  if (with_cpu) registers.rcx = 0;
  registers.rip += with_cpu ? 3 : 2;
  return true;
}

bool emulate_random(Tracee& thread, RandomStream& random) {
  constexpr Word arithmetic_flags = 0x8d5, carry = 1;
  user_regs_struct& all = thread.registers;
  const std::array by_number{&all.rax, &all.rcx, &all.rdx, &all.rbx, &all.rsp, &all.rbp, &all.rsi, &all.rdi,
                             &all.r8,  &all.r9,  &all.r10, &all.r11, &all.r12, &all.r13, &all.r14, &all.r15};
  const auto code = thread.read<std::array<std::uint8_t, 5>>(all.rip);
  const bool has_16_bits = code[0] == 0x66;
  std::size_t at = has_16_bits ? 1 : 0;
  const unsigned rex = code[at] >> 4 == 4 ? code[at++] : 0;
  if (code[at] != 0x0f || code[at + 1] != 0xb9 || code[at + 2] < 0xf0) return false;
  auto& result = *by_number[(rex & 1) << 3 | (code[at + 2] & 7U)];
  const Word bits = random.next();
  result = (rex & 8) != 0 ? bits : has_16_bits ? (result & ~Word{0xffff}) | bits >> 48 : bits >> 32;
  all.eflags = (all.eflags & ~arithmetic_flags) | carry;
  all.rip += at + 3;
  return true;
}

}  // namespace

std::string why_no_disassembler() {
  return disassembler() != nullptr ? "" : ZYDIS_LIBRARY " is not installed (Debian: apt install libzydis-dev)";
}

std::vector<std::size_t> find_random_instructions(std::string_view code) {
  std::vector<std::size_t> found;
  for (std::size_t at = 0; (at = code.find('\xc7', at + 1)) != code.npos && at + 1 < code.size();) {
    if (code[at - 1] != '\x0f' || static_cast<std::uint8_t>(code[at + 1]) < 0xf0) continue;
    const auto arrives = [&](std::size_t back) {
      return arrives_at_random_instruction(code, at - std::min(at, back), at + 2);
    };
    if (tests_carry_soon(code, at + 2) && std::ranges::all_of(std::array{96U, 97U, 128U, 255U}, arrives))
      found.push_back(at);
  }
  return found;
}

void CodePatcher::patch_mapping(const Tracee& process, const os::Descriptor& file, Word address, Word length,
                                Word offset) {
  struct stat status{};
  if (::fstat(file.get(), &status) != 0 || offset >= static_cast<Word>(status.st_size)) return;
  length = std::min(length, static_cast<Word>(status.st_size) - offset);
  const auto [entry, is_new] = found_.try_emplace({status.st_dev, status.st_ino, offset, length});
  if (is_new) {
    void* const code =
        ::mmap(nullptr, length, PROT_READ, MAP_PRIVATE | MAP_POPULATE, file.get(), static_cast<off_t>(offset));
    if (code == MAP_FAILED) return;
    entry->second = find_random_instructions({static_cast<const char*>(code), length});
    ::munmap(code, length);
  }
  for (const std::size_t at : entry->second) process.patch(address + at, "\xb9");
}

// A line is "400000-b31000 r-xp 00000000 fe:00 1234   /usr/bin/etcd".
void CodePatcher::patch_new_program(const Tracee& process) {
  std::istringstream maps(process.proc_file("maps"));
  for (std::string line; std::getline(maps, line);) {
    Word begin = 0, end = 0, offset = 0;
    if (std::sscanf(line.c_str(), "%lx-%lx r-xp %lx", &begin, &end, &offset) != 3 || line.find('/') == line.npos)
      continue;
    const std::string path = fmt::format("/proc/{}/root{}", process.id, line.substr(line.find('/')));
    patch_mapping(process, os::open_file(path), begin, end - begin, offset);
  }
}

bool emulate_instruction(Tracee& thread, int signal, Time now, RandomStream& random) try {
  if (signal != SIGSEGV && signal != SIGILL) return false;
  thread.load_registers();
  if (!(signal == SIGSEGV ? emulate_timestamp(thread, now) : emulate_random(thread, random))) return false;
  thread.store_registers();
  return true;
} catch (const BadAddress&) {
  return false;
}

}  // namespace ordeal::simulator
