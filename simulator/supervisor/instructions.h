// Takes over the instructions that read the time or random numbers without the kernel. Only the supervisor's thread.
//
// The kernel can make RDTSC fault. Nothing traps RDRAND and RDSEED, which std::random_device and others use, so they
// are changed into an invalid instruction of the same length when their file is mapped:
//
//   48 0f c7 f0   rdrand %rax   becomes   48 0f b9 f0   ud1
//
// The same bytes also occur inside other instructions, as in `e8 0f c7 ff ff`, a call. x86 code resynchronizes within a
// few instructions, so a match counts only if disassembling from several earlier positions arrives at it, and if the
// following code tests the carry flag, which reports success.

#pragma once

#include <map>
#include <tuple>

#include "os/descriptor.h"
#include "simulator/model/random_stream.h"
#include "simulator/supervisor/tracee.h"

namespace ordeal::simulator {

std::string why_no_disassembler();  // empty: it is installed

// The offsets of their byte c7.
std::vector<std::size_t> find_random_instructions(std::string_view code);

class CodePatcher {
 public:
  void patch_mapping(const Tracee& process, const os::Descriptor& file, Word address, Word length, Word offset);
  void patch_new_program(const Tracee& process);

 private:
  std::map<std::tuple<dev_t, ino_t, Word, Word>, std::vector<std::size_t>> found_;  // by file, offset and length
};

// For a thread that is about to receive the signal. False: no such instruction has caused it.
bool emulate_instruction(Tracee& thread, int signal, Time now, RandomStream& random);

}  // namespace ordeal::simulator
