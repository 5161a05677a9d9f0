// A thread that is stopped under ptrace: its memory, and the system call in which it stands. Only the supervisor's
// thread. Throws std::system_error if the thread was killed from outside.

#pragma once

#include <sys/types.h>
#include <sys/user.h>

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::simulator {

using Word = std::uint64_t;
using Arguments = std::array<Word, 6>;

struct BadAddress {};  // thrown by memory accesses; the call then fails with EFAULT

class Tracee {
 public:
  explicit Tracee(pid_t thread) : id(thread) {}

  const pid_t id;
  user_regs_struct registers{};

  // `is_at_entry`: the seccomp filter has stopped a call. Otherwise the kernel has left the call already.
  void load_registers(bool is_at_entry = false);
  void store_registers() const;
  long number() const { return static_cast<long>(registers.orig_rax); }
  Arguments arguments() const;
  Word argument(std::size_t index) const { return arguments()[index]; }
  int int_argument(std::size_t index) const { return static_cast<int>(argument(index)); }

  // Makes the thread execute a call that does not block, and returns its result or -errno. The two bytes before its
  // instruction pointer must be `syscall`. The original call is still open afterwards.
  long execute(long call, const Arguments& values);
  void leave_call() const;  // lets the kernel finish a call that has reported an event
  void set_result(long result);
  void pass_to_kernel();
  void resume(int signal, bool single_step = false) const;

  void read(Word address, void* into, std::size_t size) const;
  void write_bytes(Word address, std::string_view bytes) const;
  template <typename T>
  T read(Word address) const {
    T value;
    read(address, &value, sizeof value);
    return value;
  }
  template <typename T>
  std::vector<T> read_array(Word address, std::size_t count) const {
    std::vector<T> values(count);
    read(address, values.data(), count * sizeof(T));
    return values;
  }
  template <typename T>
  void write(Word address, const T* values, std::size_t count) const {
    write_bytes(address, {reinterpret_cast<const char*>(values), count * sizeof(T)});
  }
  template <typename T>
  void write(Word address, const T& value) const {  // ignores a null pointer, as most calls do
    if (address != 0) write(address, &value, 1);
  }
  bool patch(Word address, std::string_view bytes) const;  // writes even to code
  std::string proc_file(std::string_view name) const;      // the contents of /proc/ID/NAME

 private:
  bool is_at_entry_ = false;
};

int await_report(pid_t thread);  // returns a wait status

}  // namespace ordeal::simulator
