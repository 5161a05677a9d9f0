#include "harness/cluster/builds/image.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>
#include <sys/file.h>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <mutex>
#include <stdexcept>

#include "harness/cluster/builds/find_binary.h"
#include "harness/cluster/probes/probe_cache.h"
#include "harness/record/redaction/printable.h"
#include "harness/spec/schema/config_error.h"
#include "harness/text/sha256.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

json::value read_image_json(const fs::path& file) {
  boost::system::error_code error;
  json::value value = json::parse(os::open_file(file).read_rest(), error);
  if (error) throw std::runtime_error(fmt::format("{} is missing or is not JSON", file.native()));
  return value;
}

json::value value_or_null(const json::value& document, std::string_view pointer) {
  boost::system::error_code error;
  const json::value* found = document.find_pointer(pointer, error);
  return found != nullptr ? *found : json::value();
}

std::string string_or_empty(const json::value& document, std::string_view pointer) {
  const json::value found = value_or_null(document, pointer);
  return found.is_string() ? std::string(found.get_string()) : "";
}

// The items of an array, or the keys of an object.
std::vector<std::string> strings_or_none(const json::value& document, std::string_view pointer) {
  const json::value found = value_or_null(document, pointer);
  std::vector<std::string> strings;
  if (found.is_array())
    for (const json::value& item : found.get_array()) strings.emplace_back(item.as_string());
  if (found.is_object())
    for (const auto& entry : found.get_object()) strings.emplace_back(entry.key());
  return strings;
}

// The result becomes a file name.
std::string digest_in(const json::value& descriptor) {
  std::string digest;
  if (!re2::RE2::FullMatch(string_or_empty(descriptor, "/digest"), "sha256:([0-9a-f]{64})", &digest))
    throw std::runtime_error("a descriptor has no valid SHA-256 digest");
  return digest;
}

std::string manifest_digest(const fs::path& layout, const std::string& tag) {
  const json::value manifests = value_or_null(read_image_json(layout / "index.json"), "/manifests");
  if (!manifests.is_array() || manifests.get_array().empty()) throw std::runtime_error("index.json lists no image");
  std::vector<std::string> tags;
  for (const json::value& manifest : manifests.get_array()) {
    tags.push_back(string_or_empty(manifest, "/annotations/org.opencontainers.image.ref.name"));
    if (tag.empty() ? manifests.get_array().size() == 1 : tag == tags.back()) return digest_in(manifest);
  }
  throw std::runtime_error(printable(fmt::format("set image.tag to one of its tags: {}", fmt::join(tags, ", "))));
}

std::string root_digest(const fs::path& root) {
  std::set<std::string> entries;
  for (fs::recursive_directory_iterator at(root, fs::directory_options::skip_permission_denied), end; at != end; ++at) {
    const std::string name = at->path().lexically_relative(root);
    if (name == "proc" || name == "sys" || name == "dev") at.disable_recursion_pending();
    if (at->is_symlink()) {
      entries.insert(name + " -> " + fs::read_symlink(*at).native());
    } else if (at->is_regular_file()) {
      entries.insert(name + " " + sha256_of_file(*at));
    }
  }
  return sha256_of_text(fmt::format("{}", fmt::join(entries, "\n")));
}

// Returns the tool's error message; empty: it succeeded.
std::string run_image_tool(const std::vector<std::string>& command, const fs::path& directory) {
  if (!find_on_path(command.front()))
    throw std::runtime_error(command.front() + " is not installed (Debian: sudo apt-get install skopeo umoci)");
  const auto [status, output] = os::run({.arguments = command, .directory = directory}, std::chrono::hours(1));
  return status == 0 ? ""
                     : fmt::format("\n  {}: {}: {}", command.front(), os::describe_status(status),
                                   printable(output.substr(0, output.find_last_not_of('\n') + 1), 600));
}

// Images contain read-only directories, which only root could empty as they are.
void remove_unpacked(const fs::path& directory) {
  if (!fs::exists(directory)) return;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(directory))
    if (fs::is_directory(entry.symlink_status())) fs::permissions(entry, fs::perms::owner_all);
  fs::remove_all(directory);
}

// Creates `work`/bundle. skopeo selects the tag and the platform, and converts to the only format that umoci reads.
void unpack_bundle(const fs::path& path, const std::string& tag, const fs::path& work) {
  fs::create_symlink(path, work / "source");  // neither tool accepts a colon in a path
  std::string errors;
  const auto converts = [&](const std::string& format) {
    const std::string error = run_image_tool(
        {"skopeo", "copy", "--quiet", format + ":source" + (tag.empty() ? "" : ":" + tag), "oci:layout:image"}, work);
    errors += error;
    return error.empty();
  };
  if (fs::is_directory(path) ? converts("oci") : converts("docker-archive") || converts("oci-archive"))
    errors = run_image_tool({"umoci", "unpack", "--rootless", "--image", "layout:image", "bundle"}, work);
  if (!errors.empty()) throw std::runtime_error("cannot be unpacked:" + errors);
  const fs::path blobs = work / "layout/blobs/sha256";
  const json::value manifest = read_image_json(blobs / manifest_digest(work / "layout", "image"));
  fs::copy_file(blobs / digest_in(manifest.at("config")), work / "bundle/image.json");
}

fs::path image_cache() {
  for (const auto& [name, below] : {std::pair("XDG_CACHE_HOME", ""), std::pair("HOME", ".cache")}) {
    const char* value = std::getenv(name);
    if (value != nullptr && value[0] == '/') return fs::path(value) / below / "ordeal/images";
  }
  throw std::runtime_error("there is no cache directory; set XDG_CACHE_HOME");
}

fs::path cached_bundle(const fs::path& path, const std::string& tag, const std::string& digest) {
  fs::path bundle = image_cache() / digest;
  if (fs::exists(bundle)) return bundle;
  std::error_code reported_below;
  fs::create_directories(bundle.parent_path(), reported_below);
  const os::Descriptor lock(::open((bundle.native() + ".lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock.is_open() || ::flock(lock.get(), LOCK_EX) != 0) {
    throw std::runtime_error(fmt::format("cannot write to {}: {}; set XDG_CACHE_HOME to another directory",
                                         bundle.parent_path().native(), std::strerror(errno)));
  }
  if (fs::exists(bundle)) return bundle;
  const fs::path work = bundle.native() + ".incomplete";
  remove_unpacked(work);
  fs::create_directory(work);
  unpack_bundle(path, tag, work);
  fs::rename(work / "bundle", bundle);
  remove_unpacked(work);
  return bundle;
}

// config.json is umoci's view of image.json. It has the numeric user and HOME, but merges the entrypoint with CMD.
Image read_bundle(const fs::path& bundle) {
  const json::value config = read_image_json(bundle / "image.json");
  const json::value process = read_image_json(bundle / "config.json").at("process");
  Image image{.sha256 = bundle.filename(),
              .root = bundle / "rootfs",
              .entrypoint = strings_or_none(config, "/config/Entrypoint"),
              .arguments = strings_or_none(config, "/config/Cmd"),
              .directory = fs::path("/") / string_or_empty(process, "/cwd"),
              .user = process.at_pointer("/user/uid").to_number<int>(),
              .group = process.at_pointer("/user/gid").to_number<int>()};
  for (const std::string& variable : strings_or_none(process, "/env"))
    image.environment[variable.substr(0, variable.find('='))] = variable.substr(variable.find('=') + 1);
  for (const std::string& volume : strings_or_none(config, "/config/Volumes")) image.volumes.insert(volume);
  return image;
}

Image unpacked_image(const fs::path& path, const std::string& tag) {
  if (fs::is_regular_file(path)) {
    const std::string sum = cached_probe("sha256", path, [&] { return sha256_of_file(path); });
    if (sum.empty()) throw std::runtime_error("cannot be read");
    return read_bundle(cached_bundle(path, tag, tag.empty() ? sum : sha256_of_text(sum + tag)));
  }
  if (!fs::is_directory(path))
    throw std::runtime_error(
        "no such file or directory; ordeal does not pull images, so use `docker save -o FILE NAME`");
  if (fs::exists(path / "oci-layout")) return read_bundle(cached_bundle(path, tag, manifest_digest(path, tag)));
  if (!tag.empty()) throw std::runtime_error("a root directory has no tags; remove image.tag");
  return {.sha256 = cached_probe("root", path, [&] { return root_digest(path); }), .root = path};
}

void apply_spec(const ImageSpec& spec, Image& image) {
  if (!spec.program.empty()) {
    image.entrypoint = {spec.program};
    image.arguments.clear();
  } else if (image.entrypoint.empty()) {
    if (image.arguments.empty()) throw std::runtime_error("has no entrypoint; set `binary` to a program in the image");
    image.entrypoint = {image.arguments.front()};
    image.arguments.erase(image.arguments.begin());
  }
  if (!spec.default_arguments) image.arguments.clear();
  if (spec.volumes) image.volumes = {spec.volumes->begin(), spec.volumes->end()};
  // An entrypoint that starts as root usually switches to another user, but a rootless sandbox has only one.
  constexpr int ordinary_user = 1000;
  if (spec.user || image.user == 0) image.user = image.group = spec.user.value_or(ordinary_user);
  image.environment.emplace("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
  image.environment.emplace("HOME", "/");
}

}  // namespace

std::string Image::entrypoint_text() const {
  return fmt::format("{}", fmt::join(entrypoint, " "));
}

Image load_image(const fs::path& path, const ImageSpec& spec) try {
  // A run asks for each node and start. It must hash the image only once, and always get the same answer.
  static std::mutex mutex;
  static std::map<std::pair<fs::path, std::string>, Image> loaded;
  const std::lock_guard lock(mutex);
  const std::pair key(fs::absolute(path), spec.tag);
  if (!loaded.contains(key)) loaded.emplace(key, unpacked_image(key.first, spec.tag));
  Image image = loaded.at(key);
  apply_spec(spec, image);
  return image;
} catch (const std::exception& error) {
  throw ConfigError(fmt::format("image {}: {}", path.native(), error.what()));
}

Image load_upgrade_image(const fs::path& path, const Target& target) {
  const OtherVersion& other = target.upgrade.value();
  return load_image(other.binary.empty() ? path : fs::path(other.binary), other.image.value());
}

}  // namespace ordeal::harness
