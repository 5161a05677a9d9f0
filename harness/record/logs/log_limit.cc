#include "harness/record/logs/log_limit.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <system_error>
#include <utility>

#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/sanitizer_reports.h"
#include "harness/record/logs/sdk_assertions.h"
#include "harness/record/redaction/secrets.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t trim_step = 1 << 20;
constexpr std::size_t before_exit = 64 << 10;
constexpr std::size_t longest_piece = 32 << 10;  // a longer line is examined in pieces,
constexpr std::size_t piece_overlap = 4096;      // which overlap, so that no alarm is cut in two
constexpr std::size_t smallest_hole = 4096;
constexpr int most_kept = 20;

std::uint64_t size_of_log(const std::filesystem::path& file) {
  std::error_code missing;
  const std::uintmax_t size = std::filesystem::file_size(file, missing);
  return missing ? 0 : size;
}

// Where the next line about an unexpected exit begins; npos: there is none.
std::size_t find_exit_mark(std::string_view text, std::size_t from) {
  for (std::size_t at = from; (at = text.find(harness_mark, at)) != std::string_view::npos; ++at) {
    if (text.substr(at, text.find('\n', at) - at).ends_with(unexpected_mark)) return at;
  }
  return std::string_view::npos;
}

// Copies bytes, and writes a line of the harness in place of each long sequence of zeros.
class HoleReplacer {
 public:
  void add_zeros(std::uint64_t count) { zeros_ += count; }

  std::string convert(std::string_view bytes) {
    std::string out;
    while (!bytes.empty()) {
      const std::size_t zeros = std::min(bytes.find_first_not_of('\0'), bytes.size());
      zeros_ += zeros;
      bytes.remove_prefix(zeros);
      if (bytes.empty()) break;
      if (zeros_ < smallest_hole) {
        out.append(zeros_, '\0');
      } else {
        out += fmt::format("{}{}dropped {} bytes of output to limit the size of this file{}",
                           at_line_start_ ? "" : "\n", harness_mark, zeros_, bytes.front() == '\n' ? "" : "\n");
      }
      zeros_ = 0;
      const std::string_view text = bytes.substr(0, bytes.find('\0'));
      out += text;
      at_line_start_ = text.back() == '\n';
      bytes.remove_prefix(text.size());
    }
    return out;
  }

 private:
  std::uint64_t zeros_ = 0;
  bool at_line_start_ = true;
};

}  // namespace

LogTrimmer::LogTrimmer(std::filesystem::path file, const AlarmMatcher& alarms, std::uint64_t end_bytes)
    : file_(std::move(file)),
      alarms_(alarms),
      end_bytes_(end_bytes),
      next_(end_bytes),
      kept_until_(end_bytes),
      alarms_left_(most_kept),
      exits_left_(most_kept) {}

bool LogTrimmer::trim_some() {
  constexpr std::size_t window = trim_step + 2 * before_exit;
  if (size_of_log(file_) < next_ + window + end_bytes_) return false;
  const os::Descriptor file(::open(file_.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW));
  const std::string bytes = file.read_at(next_, window);
  if (bytes.size() < window) return false;
  const std::string_view text = bytes;
  std::size_t at = 0, exit = find_exit_mark(text, 0);
  // Most blocks contain nothing to keep. Searching them as a whole keeps up with a node that floods its log.
  const bool may_keep = next_ == end_bytes_ || text.find(harness_mark) != std::string_view::npos ||
                        (alarms_left_ > 0 && alarms_.may_be_in(text));
  if (const std::size_t last = text.rfind('\n', trim_step); !may_keep && last != std::string_view::npos) {
    at = last + 1;
    within_line_ = false;
  }
  while (at < trim_step) {
    const std::size_t newline = text.substr(at, longest_piece).find('\n');
    const bool ends_line = newline != std::string_view::npos;
    const std::size_t length = ends_line ? newline : longest_piece + piece_overlap;
    const bool ends_head = next_ + at == end_bytes_;
    const bool precedes_exit = exits_left_ > 0 && exit != std::string_view::npos && exit - at <= before_exit;
    if (must_keep(text.substr(at, length), within_line_) || ends_head || precedes_exit) {
      if (!drop_until(file.get(), next_ + at)) return false;
      kept_until_ = std::max(kept_until_, next_ + at + length + (ends_line ? 1 : 0));
    }
    at += ends_line ? length + 1 : longest_piece;
    within_line_ = !ends_line;
    if (at > exit) {
      --exits_left_;
      exit = find_exit_mark(text, at);
    }
  }
  next_ += at;
  return drop_until(file.get(), next_);
}

bool LogTrimmer::must_keep(std::string_view line, bool continues_line) {
  if (!continues_line && line.starts_with(harness_mark)) {
    alarms_left_ = most_kept;  // such a line may change whether alarms are permitted
    return true;
  }
  if (alarms_left_ == 0 || alarms_.find(line, continues_line) == std::string_view::npos) return false;
  --alarms_left_;
  return true;
}

// Leaves the last byte, which is the newline in front of the next line. Starts at kept_until_ every time, since the
// file system frees only blocks that one call covers completely.
bool LogTrimmer::drop_until(int file, std::uint64_t end) {
  if (end <= kept_until_ + smallest_hole) return true;
  return ::fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, static_cast<off_t>(kept_until_),
                     static_cast<off_t>(end - 1 - kept_until_)) == 0;
}

bool copy_trimmed_log(const std::filesystem::path& file, const std::filesystem::path& to, std::uint64_t end_bytes) {
  const std::uint64_t size = size_of_log(file);
  if (size <= 2 * end_bytes) return false;
  const std::filesystem::path fresh = to.string() + ".new";
  const os::Descriptor in(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  const os::Descriptor out(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644));
  HoleReplacer replacer;
  bool copied = true;
  for (std::uint64_t at = 0; copied && at < size;) {
    if (const off_t data = ::lseek(in.get(), static_cast<off_t>(at), SEEK_DATA); data > 0) {
      replacer.add_zeros(static_cast<std::uint64_t>(data) - at);
      at = static_cast<std::uint64_t>(data);
    }
    const std::string bytes = in.read_at(at, before_exit);
    copied = !bytes.empty() && out.write_all(replacer.convert(bytes));
    at += bytes.size();
  }
  if (copied && ::rename(fresh.c_str(), to.c_str()) == 0) return true;
  ::unlink(fresh.c_str());
  return false;
}

void compact_logs(const std::filesystem::path& node_folder, const AlarmMatcher& alarms) {
  for (const char* name : {standard_output, standard_error}) {
    copy_trimmed_log(node_folder / name, node_folder / name);
    redact_log(node_folder / name, alarms);
  }
  redact_file(node_folder / starts_file);
  for (const std::filesystem::path& file : sdk_output_files(node_folder)) redact_file(file);
}

LogLimiter::LogLimiter(std::vector<std::filesystem::path> node_folders, AlarmMatcher alarms)
    : folders_(std::move(node_folders)), alarms_(std::move(alarms)), thread_([this] { run(); }) {}

void LogLimiter::finish() {
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(finishing_, true)) return;
  }
  wake_.notify_all();
  thread_.join();
  for (const std::filesystem::path& folder : folders_) compact_logs(folder, alarms_);
}

void LogLimiter::run() {
  const AlarmMatcher kept = alarms_.with_texts(sanitizer_headers());
  std::vector<LogTrimmer> trimmers;
  for (const std::filesystem::path& folder : folders_) {
    for (const char* name : {standard_output, standard_error}) trimmers.emplace_back(folder / name, kept);
  }
  for (bool is_last = false; !is_last;) {
    {
      std::unique_lock lock(mutex_);
      is_last = wake_.wait_for(lock, std::chrono::milliseconds(200), [this] { return finishing_; });
    }
    for (bool more = true; more;) {  // the files take turns, so that one flood does not hide another
      more = false;
      for (LogTrimmer& trimmer : trimmers) more = trimmer.trim_some() || more;
    }
  }
}

}  // namespace ordeal::harness
