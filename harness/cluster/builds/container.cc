#include "harness/cluster/builds/container.h"

#include <fmt/format.h>
#include <sched.h>
#include <sys/stat.h>

#include <sstream>
#include <system_error>
#include <utility>

#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/sandbox/root_filesystem.h"
#include "os/rooted_path.h"

namespace ordeal::harness {
namespace {

bool write_proc_file(const char* path, std::string_view text) {
  return os::Descriptor(::open(path, O_WRONLY | O_CLOEXEC)).write_all(text);
}

// execvpe() would search the PATH of ordeal.
std::string find_in_image(const os::Descriptor& root, const std::string& name, const std::string& search_path) {
  if (name.find('/') != std::string::npos) return name;
  std::istringstream directories(search_path);
  for (std::string directory; std::getline(directories, directory, ':');) {
    std::string path = fmt::format("{}/{}", directory, name);
    struct stat file{};
    if (::fstat(os::resolve_in_root(root, path).get(), &file) == 0 && S_ISREG(file.st_mode) &&
        (file.st_mode & S_IXUSR) != 0)
      return path;
  }
  throw std::system_error(ENOENT, std::generic_category(),
                          fmt::format("{}: not on the image's PATH ({})", name, search_path));
}

}  // namespace

struct Container::Mounted {
  bool upgraded;
  Image image;
  RootFilesystem files;
  // In a nested user namespace, the sandbox's root, who owns all files, appears as the image's user.
  std::string user_map = fmt::format("{} {} 1", image.user, ::geteuid());
  std::string group_map = fmt::format("{} {} 1", image.group, ::getegid());

  const char* enter() const {
    if (::setns(files.mount_namespace.get(), CLONE_NEWNS) != 0) return "cannot enter the image";
    if (::chdir(image.directory.c_str()) != 0) return "cannot change to its working directory";
    if (image.user == 0) return nullptr;
    write_proc_file("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");  // as Docker does
    const bool mapped = ::unshare(CLONE_NEWUSER) == 0 && write_proc_file("/proc/self/setgroups", "deny") &&
                        write_proc_file("/proc/self/uid_map", user_map) &&
                        write_proc_file("/proc/self/gid_map", group_map);
    return mapped ? nullptr : "cannot create a user namespace for the image's user (`user: 0` needs none)";
  }
};

Container::Container(Target target, std::filesystem::path image_path)
    : target_(std::move(target)),
      image_path_(std::move(image_path)),
      original_(load_image(image_path_, target_.image.value())) {}

Image Container::select(bool upgraded) {
  const std::lock_guard lock(mutex_);
  upgraded_ = upgraded;
  return upgraded ? load_upgrade_image(image_path_, target_) : original_;
}

void Container::mount(const SandboxNode& node, const NodeVariables& variables, bool first) try {
  const std::lock_guard lock(mutex_);
  if (!first && mounted_ && mounted_->upgraded == upgraded_) return;
  mounted_.reset();
  Image image = upgraded_ ? load_upgrade_image(image_path_, target_) : original_;
  const std::filesystem::path node_directory = std::filesystem::path(variables.data).parent_path();
  if (!target_.directory.empty()) image.directory = node_directory / substitute(target_.directory, variables);
  image.environment["HOSTNAME"] = node.name;
  image.environment["ORDEAL_IMAGE"] = image.sha256;  // the evidence of an upgrade, since the program's path stays
  RootLayout layout{.image = image.root,
                    .layer = node.name,
                    .new_layer = first,
                    .data = variables.data,
                    .volumes = image.volumes,
                    .directory = image.directory};
  if (!node.hosts.empty()) layout.mounts["/etc/hosts"] = node.hosts;
  for (const auto& [inside, outside] : (upgraded_ ? target_.upgrade->image : target_.image)->mounts)
    layout.mounts[inside] = node_directory / substitute(outside, variables);
  mounted_ = std::make_shared<Mounted>(Mounted{upgraded_, std::move(image), mount_root(layout)});
} catch (const std::runtime_error& error) {
  throw ClusterError(fmt::format("{}: cannot mount the image: {}", node.name, error.what()));
}

std::function<const char*()> Container::adapt(os::Command& command) const {
  const std::lock_guard lock(mutex_);
  if (!mounted_) throw std::system_error(ESRCH, std::generic_category(), "the node has not been started");
  const Image& image = mounted_->image;
  std::vector<std::string>& arguments = command.arguments;
  // Probes keep the original ${binary} during an upgrade.
  if (arguments.front() == image.entrypoint_text() || arguments.front() == original_.entrypoint_text())
    arguments.insert(arguments.erase(arguments.begin()), image.entrypoint.begin(), image.entrypoint.end());
  command.inherits_environment = false;
  command.environment.insert(image.environment.begin(), image.environment.end());
  command.directory.clear();
  arguments.front() = find_in_image(mounted_->files.root, arguments.front(), command.environment.at("PATH"));
  return [mounted = mounted_] { return mounted->enter(); };
}

}  // namespace ordeal::harness
