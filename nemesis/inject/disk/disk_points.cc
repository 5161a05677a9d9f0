// Presents the calls that change a node's files as points (point.h).

#include <algorithm>
#include <cctype>

#include "nemesis/inject/disk/call_memory.h"
#include "nemesis/inject/disk/call_paths.h"
#include "nemesis/inject/disk/node_call.h"
#include "nemesis/inject/disk/node_disk_state.h"

namespace ordeal::nemesis {
namespace {

// Numbers differ between runs: "snap/02-0a3f.tmp7" becomes "snap/#-#.tmp#".
std::string without_numbers(const std::string& path) {
  constexpr const char* digits = "0123456789";
  std::string result, word;
  for (const char letter : path + '/') {
    if (std::isalnum(static_cast<unsigned char>(letter)) != 0) {
      word += letter;
      continue;
    }
    const std::size_t digit = word.find_first_of(digits);
    const bool is_hex = word.find_first_not_of("0123456789abcdefABCDEF") == std::string::npos;
    result += digit == std::string::npos ? word : word.substr(0, is_hex ? 0 : digit) + '#';
    result += letter >= ' ' && letter <= '~' ? letter : '?';
    word.clear();
  }
  result.pop_back();
  return result;
}

std::vector<std::filesystem::path> changed_paths(pid_t thread, const seccomp_data& call) {
  if (const std::optional<Paths> named = paths_of(thread, call)) return {named->path, named->from};
  const auto path_of = [&](int descriptor) { return link_target(proc_descriptor(thread, descriptor)).value_or(""); };
  if (kind_of(call) != CallKind::submit) return {path_of(descriptor_of(call))};
  std::vector<std::filesystem::path> paths;
  for (const Submission& one : submissions_of(thread, call)) paths.emplace_back(path_of(one.descriptor));
  return paths;
}

// Empty: the call changes nothing in the directory.
std::string name_of_point(pid_t thread, const seccomp_data& call, const std::filesystem::path& directory) {
  using enum CallKind;
  static const std::map<CallKind, std::string> verbs{{write, "write"},   {transfer, "write"}, {resize, "truncate"},
                                                     {open, "create"},   {create, "create"},  {remove, "unlink"},
                                                     {rename, "rename"}, {sync, "sync"},      {submit, "submit"}};
  const CallKind kind = kind_of(call);
  if (kind == sync_all || kind == sync_mapping) return "sync";
  if (!verbs.contains(kind)) return "";
  for (const std::filesystem::path& path : changed_paths(thread, call)) {
    if (is_within(path, directory)) return verbs.at(kind) + ' ' + without_numbers(path.lexically_relative(directory));
  }
  return "";
}

}  // namespace

// The call is decided only after the hold, so that a fault that was injected meanwhile applies to it.
void NodeDisk::State::receive(const std::shared_ptr<NodeLife>& of, const seccomp_notif& call) {
  Hold hold;  // outlives the lock
  std::unique_lock lock(mutex);
  const std::string name =
      listeners.empty() || of->cut ? "" : name_of_point(static_cast<pid_t>(call.pid), call.data, log.folder());
  if (name.empty()) return handle(lock, of, call);
  hold = hold_until_released([this, of, call] {
    std::unique_lock later(mutex);
    if (!of->cut) handle(later, of, call);
  });
  for (const auto& [id, listener] : listeners) listener(name, hold, log);
}

void NodeDisk::watch_points(std::uint64_t id, FileListener listener) {
  const std::lock_guard lock(state_->mutex);
  state_->listeners[id] = std::move(listener);
}

}  // namespace ordeal::nemesis
