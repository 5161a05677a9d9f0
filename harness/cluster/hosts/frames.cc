#include "harness/cluster/hosts/frames.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_to.hpp>
#include <cerrno>
#include <cstdint>
#include <stdexcept>
#include <system_error>
#include <utility>

namespace ordeal::harness {
namespace {

namespace json = boost::json;
using std::chrono::steady_clock;

Frame parse_frame(const std::string& line) {
  boost::system::error_code error;
  const json::value value = json::parse(line, error);
  if (error || !value.is_object()) throw std::runtime_error(fmt::format("malformed agent message: {:.200}", line));
  return {.fields = value.as_object()};
}

}  // namespace

std::string Frame::text(std::string_view field) const {
  const json::value* value = fields.if_contains({field.data(), field.size()});
  return value != nullptr && value->is_string() ? std::string(value->as_string()) : "";
}

std::int64_t Frame::number(std::string_view field) const {
  const json::value* value = fields.if_contains({field.data(), field.size()});
  boost::system::error_code error;
  return value == nullptr ? 0 : value->to_number<std::int64_t>(error);
}

std::vector<std::string> Frame::strings(std::string_view field) const {
  return json::value_to<std::vector<std::string>>(fields.at(field));
}

bool FrameReader::read_more(steady_clock::time_point deadline) {
  if (!os::await_ready(descriptor_, POLLIN, deadline)) return false;
  std::array<char, 65536> part;
  const ssize_t size = ::read(descriptor_, part.data(), part.size());
  if (size < 0 && errno == EINTR) return true;
  if (size <= 0) closed_ = true;
  read_.append(part.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  return !closed_;
}

std::optional<std::string> FrameReader::next_line(std::chrono::milliseconds within) {
  const auto deadline = steady_clock::now() + within;
  for (;;) {
    const std::size_t end = read_.find('\n', looked_at_);
    if (end != std::string::npos) {
      std::string line = read_.substr(0, end);
      read_.erase(0, end + 1);
      looked_at_ = 0;
      return line;
    }
    looked_at_ = read_.size();
    if (!read_more(deadline)) return std::nullopt;
  }
}

std::optional<Frame> FrameReader::next(std::chrono::milliseconds within) {
  const auto deadline = steady_clock::now() + within;
  if (!begun_) {
    const std::optional<std::string> line = next_line(within);
    if (!line) return std::nullopt;
    begun_ = parse_frame(*line);
  }
  const auto size = static_cast<std::size_t>(std::max<std::int64_t>(begun_->number("bytes"), 0));
  while (read_.size() < size) {
    if (!read_more(deadline)) return std::nullopt;
  }
  begun_->bytes = read_.substr(0, size);
  read_.erase(0, size);
  return std::exchange(begun_, std::nullopt);
}

void write_bytes(const os::Descriptor& to, std::string_view bytes) {
  if (!to.write_all(bytes))
    throw std::system_error(errno, std::generic_category(), "cannot write to the agent connection");
}

void write_frame(const os::Descriptor& to, Frame frame) {
  if (!frame.bytes.empty()) frame.fields["bytes"] = frame.bytes.size();
  write_bytes(to, json::serialize(frame.fields) + '\n' + frame.bytes);
}

}  // namespace ordeal::harness
