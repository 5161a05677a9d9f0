#include "simulator/supervisor/system_files.h"

#include <fmt/format.h>

#include <set>
#include <sstream>

namespace ordeal::simulator {
namespace {

std::string uuid_from(RandomStream& random) {
  const Word high = random.next(), low = random.next();
  return fmt::format("{:08x}-{:04x}-4{:03x}-8{:03x}-{:012x}\n", high >> 32, high >> 16 & 0xffff, high & 0xfff,
                     low & 0xfff, low >> 16);
}

// The lines with these keys, up to the first empty line.
std::string lines_with(const std::string& file, const std::set<std::string>& keys) {
  std::istringstream lines(os::open_file(file).read_rest());
  std::string kept;
  for (std::string line; std::getline(lines, line) && !line.empty();) {
    if (keys.contains(line.substr(0, line.find_first_of(":\t")))) kept += line + '\n';
  }
  return kept;
}

// Keeps the IDs (fields 4 to 6), the number of threads (20) and the addresses (26 to 28).
std::string steady_stat(const std::string& line) {
  const std::size_t name_end = line.rfind(')') + 1;
  std::istringstream fields(line.substr(name_end));
  std::string result = line.substr(0, name_end), field;
  for (int number = 3; fields >> field; ++number) {
    const bool is_steady = number <= 6 || number == 20 || (number >= 26 && number <= 28);
    result += ' ' + (field == "t" ? "S" : is_steady ? field : number == 23 ? "67108864" : number == 24 ? "4096" : "0");
  }
  return result + '\n';
}

// `name` is a path below /proc/PID.
SystemFile process_file(const std::string& directory, const std::string& name) {
  static const std::set<std::string> steady{
      "",       "auxv", "cmdline", "comm", "coredump_filter", "cwd",  "environ",   "exe",  "fd",     "gid_map",
      "limits", "maps", "mem",     "ns",   "oom_score_adj",   "root", "setgroups", "task", "uid_map"};
  if (const std::size_t end = name.find('/', 5); name.starts_with("task/") && end != name.npos)
    return process_file(directory + name.substr(0, end + 1), name.substr(end + 1));
  if (steady.contains(name.substr(0, name.find('/'))) || ::access(directory.c_str(), F_OK) != 0)
    return {SystemFile::real};
  if (name == "stat") return {SystemFile::replaced, steady_stat(os::open_file(directory + name).read_rest())};
  if (name == "statm") return {SystemFile::replaced, "16384 4096 0 0 0 0 0\n"};
  if (name != "status") return {SystemFile::hidden};
  return {SystemFile::replaced, lines_with(directory + name, {"Name", "Tgid", "Pid", "PPid", "Uid", "Gid", "Threads"}) +
                                    "State:\tS (sleeping)\nVmSize:\t65536 kB\nVmRSS:\t16384 kB\n"};
}

std::optional<std::string> machine_file(const std::string& path, Process& reader, Time now) {
  using std::chrono::seconds;
  if (path == "/sys/devices/system/cpu/online" || path == "/sys/devices/system/cpu/possible") return "0\n";
  if (path == "/proc/cpuinfo") return lines_with(path, {"processor", "vendor_id", "model name", "flags"}) + '\n';
  if (path == "/proc/loadavg") return "0.00 0.00 0.00 1/1 1\n";
  if (path == "/proc/uptime") return fmt::format("{0}.00 {0}.00\n", now / seconds(1));
  if (path == "/proc/sys/kernel/random/uuid") return uuid_from(reader.random);
  if (RandomStream boot = reader.host->random; path == "/proc/sys/kernel/random/boot_id") return uuid_from(boot);
  if (path == "/proc/stat") {
    return fmt::format("cpu  0 0 0 {0} 0 0 0 0 0 0\ncpu0 0 0 0 {0} 0 0 0 0 0 0\nbtime {1}\n", 100 * (now / seconds(1)),
                       wall_clock_offset / seconds(1));
  }
  if (path != "/proc/meminfo") return std::nullopt;
  return fmt::format(
      "MemTotal: {0} kB\nMemFree: {1} kB\nMemAvailable: {1} kB\nBuffers: 0 kB\nCached: 0 kB\nSwapTotal: 0 "
      "kB\nSwapFree: 0 kB\n",
      memory_bytes >> 10, memory_bytes >> 11);
}

}  // namespace

SystemFile system_file(const std::string& path, Process& reader, Time now, const std::string& data_directory) {
  constexpr std::string_view proc = "/proc/";
  if (path == "/dev/urandom" || path == "/dev/random") return {SystemFile::random};
  if (path == "/proc/mounts" || path == "/proc/self/mounts" || path == "/etc/mtab") {
    return {SystemFile::replaced,
            "/dev/root / ext4 rw 0 0\ntmpfs /run tmpfs rw 0 0\ntmpfs " + data_directory + " tmpfs rw 0 0\n"};
  }
  if (!path.starts_with(proc) && !path.starts_with("/sys/")) return {SystemFile::real};
  if (const auto content = machine_file(path, reader, now)) return {SystemFile::replaced, *content};
  if (!path.starts_with(proc)) return {SystemFile::hidden};
  const std::size_t end = std::min(path.find('/', proc.size()), path.size());
  const std::string top = path.substr(proc.size(), end - proc.size());
  if (top.empty() || top == "sys" || top == "version" || top == "filesystems") return {SystemFile::real};
  const std::string own = fmt::format("/proc/{}/", reader.id), name = path.substr(std::min(end + 1, path.size()));
  if (top == "self" || top == "thread-self") return process_file(own, name);
  if (top.find_first_not_of("0123456789") != top.npos) return {SystemFile::hidden};
  return process_file(own + "root/proc/" + top + "/", name);  // the reader may have its own PID namespace
}

}  // namespace ordeal::simulator
