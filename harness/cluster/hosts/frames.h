// The messages between the harness and its agent on a host. A frame is a JSON object on one line, directly followed by
// as many bytes as its field `bytes` says.
//
//   {"ask":7,"do":"start"}                                        the harness asks
//   {"event":"output","file":"stdout.log","bytes":120}<120 bytes>  the agent tells
//   {"reply":7}                                                   the answer; with "error" when it failed

#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>
#include "os/descriptor.h"

namespace ordeal::harness {

struct Frame {
  boost::json::object fields;
  std::string bytes{};

  bool has(std::string_view field) const { return fields.contains({field.data(), field.size()}); }
  // Return "" or 0 if there is no such field.
  std::string text(std::string_view field) const;
  std::int64_t number(std::string_view field) const;
  std::vector<std::string> strings(std::string_view field) const;  // throws unless the field is a list of strings
};

// One thread at a time. The descriptor stays the caller's.
class FrameReader {
 public:
  explicit FrameReader(int descriptor) : descriptor_(descriptor) {}

  // nullopt: no complete frame came in time, or, if closed(), none will ever come. Throws std::runtime_error when
  // something else came.
  std::optional<Frame> next(std::chrono::milliseconds within);
  std::optional<std::string> next_line(std::chrono::milliseconds within);
  bool closed() const { return closed_; }

 private:
  bool read_more(std::chrono::steady_clock::time_point deadline);

  int descriptor_;
  bool closed_ = false;
  std::string read_;
  std::size_t looked_at_ = 0;     // so many bytes of read_ contain no end of a line
  std::optional<Frame> begun_{};  // a frame whose bytes have not all come
};

// Throws std::system_error when the other side is gone.
void write_bytes(const os::Descriptor& to, std::string_view bytes);
void write_frame(const os::Descriptor& to, Frame frame);

}  // namespace ordeal::harness
