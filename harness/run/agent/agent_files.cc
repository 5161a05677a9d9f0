#include "harness/run/agent/agent_files.h"

#include <cstdint>
#include <system_error>
#include <utility>

#include "harness/cluster/nodes/start_log.h"
#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/sdk_assertions.h"

namespace ordeal::harness {

AgentFiles::AgentFiles(std::filesystem::path folder, std::function<void(Frame)> tell)
    : folder_(std::move(folder)), tell_(std::move(tell)) {}

void AgentFiles::send_rest(const std::filesystem::path& file, const std::string& event, const std::string& name,
                           std::uintmax_t& sent) const {
  constexpr std::size_t most = 1 << 18;
  const os::Descriptor in = os::open_file(file);
  for (std::string part; sent < in.size() && !(part = in.read_at(sent, most)).empty(); sent += part.size()) {
    // Databases allocate much more than they write: etcd 64 MB for each log file.
    if (part.find_first_not_of('\0') == std::string::npos) {
      tell_({{{"event", event}, {"file", name}, {"zeros", part.size()}}});
    } else {
      tell_({{{"event", event}, {"file", name}}, part});
    }
  }
}

void AgentFiles::send_outputs() {
  const std::lock_guard lock(outputs_);
  for (const char* name : {standard_output, standard_error, starts_file})
    send_rest(folder_ / name, "output", name, sent_[name]);
  for (const auto& file : sdk_output_files(folder_)) send_rest(file, "output", file.filename(), sent_[file.filename()]);
}

void AgentFiles::send_data() {
  const std::filesystem::path data = folder_ / "data";
  std::error_code ignored;  // the node may be deleting files meanwhile
  for (std::filesystem::recursive_directory_iterator at(data, ignored), end; at != end; at.increment(ignored)) {
    if (!at->is_regular_file(ignored) || at->is_symlink(ignored)) continue;
    const std::string name = at->path().lexically_relative(data).native();
    if (at->file_size(ignored) == 0) tell_({{{"event", "data"}, {"file", name}}});
    std::uintmax_t sent = 0;
    send_rest(at->path(), "data", name, sent);
  }
}

}  // namespace ordeal::harness
