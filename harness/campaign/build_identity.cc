#include "harness/campaign/build_identity.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/algorithm/string/replace.hpp>

#include <algorithm>
#include <fstream>
#include <set>

#include "harness/cluster/builds/find_binary.h"
#include "harness/cluster/builds/image.h"
#include "harness/cluster/builds/version.h"
#include "harness/cluster/commands/test_template.h"
#include "harness/run/process/program.h"
#include "harness/text/sha256.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* path_anchor = "${PATH}";
constexpr char modified_mark = '~';  // before the hash of a file whose time stamp changed during the run

// These differ between machines that test the same build.
bool describes_machine(const std::string& path) {
  static const RE2 platform(
      R"(^/(proc|sys|run|dev/(fd|std\w+))(/|$)|^/etc/(ld\.so|passwd|group|host(s|name)?|resolv|nsswitch|gai|)"
      R"(locale|localtime|timezone|machine-id|mtab|os-release|ssl/certs)\b)"
      R"(|^(/usr)?/(lib|share).*/(locale/|gconv/|zoneinfo/|ld-linux|lib(c|m|dl|rt|pthread|resolv|nss_\w+)\.so)|/hsperfdata_|\.jsa$)");
  return RE2::PartialMatch(path, platform);
}

// A script can depend on a file that it never opens, as in `[ -f local.conf ]`.
std::string neighbors_named_in_script(const fs::path& file) {
  static const RE2 file_name(R"(([\w-]*\.[\w.-]+))"), output(R"(.*\.(log|out|pid|lock|tmp))");
  std::string text(64 << 10, '\0'), neighbors;
  std::ifstream(file).read(text.data(), std::ssize(text));
  if (!text.starts_with("#!")) return "";
  std::error_code ignored;
  re2::StringPiece rest(text);
  for (std::string name; RE2::FindAndConsume(&rest, file_name, &name);) {
    if (!RE2::FullMatch(name, output) && fs::is_regular_file(file.parent_path() / name, ignored))
      neighbors += "/" + name;
  }
  return neighbors;
}

std::string hash_if_present(const fs::path& file) {
  std::error_code ignored;
  if (!fs::is_regular_file(file, ignored) || !std::ifstream(file)) return "missing";
  const std::string neighbors = neighbors_named_in_script(file);
  return neighbors.empty() ? sha256_of_file(file) : sha256_of_text(sha256_of_file(file) + neighbors);
}

// A node that enters a link such as `current` sees only the link's target. Returns the file's path through that link.
fs::path through_link_in(const fs::path& directory, const fs::path& file) {
  std::error_code ignored;
  for (const fs::directory_entry& link : fs::directory_iterator(directory, ignored)) {
    const fs::path target = link.is_symlink(ignored) ? fs::canonical(link, ignored) : fs::path();
    if (!target.empty() && file.native().starts_with(target.native() + "/"))
      return link / file.lexically_relative(target);
  }
  return file;
}

// Names with their hashes, except for outputs: files that runs left with different contents. A kill may have cut the
// last line short.
std::set<std::pair<std::string, std::string>> read_identity(const fs::path& record) {
  std::set<std::pair<std::string, std::string>> hashes;
  std::ifstream lines(record);
  for (std::string hash, name; std::getline(lines >> hash >> std::ws, name).good();) hashes.emplace(name, hash);
  std::map<std::string, int> contents;
  for (const auto& [name, hash] : hashes) contents[name] += hash.starts_with(modified_mark) ? 1 : 0;
  std::erase_if(hashes,
                [&](const auto& one) { return one.second.starts_with(modified_mark) && contents[one.first] > 1; });
  return hashes;
}

// A run opens only the commands that it chooses.
std::string hash_of_commands(const std::vector<TestCommand>& commands) {
  std::string hashes;
  for (const TestCommand& command : commands) {
    hashes += command.name;
    for (const std::string& argument : command.arguments) {
      if (argument.starts_with('/')) hashes += hash_if_present(argument);
    }
  }
  return sha256_of_text(hashes);
}

}  // namespace

BuildIdentity::BuildIdentity(const Test& test)
    : declared_{{"the target file", sha256_of_text(test.target.source)},
                {"the build", build_of(test.target.target, test.build).sha256}},
      anchors_{{"${here}", test.target.directory}, {"${binary}", fs::absolute(test.build).lexically_normal()}},
      has_image_(test.target.target.image.has_value()) {
  // What the target file names by an absolute path does not move with the checkout.
  static const RE2 absolute(R"([\s"'=:,\[](/[\w.+-]+(?:/[\w.+-]+)+))");
  re2::StringPiece rest(test.target.source);
  for (std::string path; RE2::FindAndConsume(&rest, absolute, &path);) anchors_[path] = path;
  // With another search path, the nodes may load other files, although the recorded files are unchanged.
  for (const char* name : {"LD_LIBRARY_PATH", "PYTHONPATH", "CLASSPATH", "JAVA_HOME"}) {
    const char* value = std::getenv(name);
    declared_[fmt::format("the variable {}", name)] = sha256_of_text(
        boost::replace_all_copy(std::string(value != nullptr ? value : ""), test.target.directory.native(), "${here}"));
  }
  for (const OwnImage& image : own_images(test.target.target))
    declared_["the image " + fs::path(image.path).filename().string()] += load_image(image.path, image.spec).sha256;
  if (const auto commands = test_commands(test.target.target); !commands.empty())
    declared_["a test command"] = hash_of_commands(commands);
  if (!has_image_) return;
  for (const auto& [inside, outside] : test.target.target.image->mounts)
    declared_["the mount " + inside] = hash_if_present(outside);
}

std::string BuildIdentity::declared_hash() const {
  std::string hashes;
  for (const auto& [name, hash] : declared_) hashes += hash;
  return sha256_of_text(hashes);
}

// Relative to the anchor with which the file shares the most directories.
std::string BuildIdentity::portable_name(const fs::path& file) const {
  std::string name = path_anchor / file.filename();
  if (file != anchors_.at("${binary}") && local_file(name) == file) return name;
  name = file;
  std::ptrdiff_t longest = 1;  // the root
  for (const auto& [variable, anchor] : anchors_) {
    const auto shared =
        std::distance(file.begin(), std::mismatch(file.begin(), file.end(), anchor.begin(), anchor.end()).first);
    if (shared <= longest) continue;
    longest = shared;
    name = file == anchor ? variable : (variable / file.lexically_relative(anchor)).native();
  }
  return name;
}

fs::path BuildIdentity::local_file(const std::string& name) const {
  const std::string first = name.substr(0, name.find('/'));
  if (first == path_anchor) return find_on_path(fs::path(name).filename()).value_or("");
  return fs::path(anchors_.contains(first) ? anchors_.at(first).native() + name.substr(first.size()) : name)
      .lexically_normal();
}

void BuildIdentity::add_run(const RunDirectory& run, const fs::path& record) {
  // Python does not open a source file whose compiled form is up to date.
  static const RE2 compiled(R"(__pycache__/([^/.]+)\.[^/]*pyc$)");
  std::error_code ignored;
  std::ofstream out(record, std::ios::app);
  if (recorded_.try_emplace("").second) {
    for (const auto& [name, hash] : declared_) out << hash << "  " << name << '\n';
  }
  const fs::file_time_type began = fs::last_write_time(run.test(), ignored);
  const fs::path& here = anchors_.at("${here}");
  std::ifstream paths(run.inputs());
  for (std::string path; !has_image_ && std::getline(paths, path);) {  // the digest of an image covers its files
    RE2::Replace(&path, compiled, R"(\1.py)");
    std::error_code is_gone;
    const fs::file_time_type modified = fs::last_write_time(path, is_gone);
    const bool is_modified = modified > began && modified <= fs::file_time_type::clock::now();
    if ((is_gone || is_modified) && !path.starts_with(here.native())) continue;
    if (std::exchange(recorded_[path], modified) == modified || describes_machine(path) || path == program_file())
      continue;
    const std::string hash = std::string(is_modified ? 1 : 0, modified_mark) + hash_if_present(path);
    for (const fs::path& file : std::set<fs::path>{path, through_link_in(here, path)})
      out << hash << "  " << portable_name(file) << '\n';
  }
  if (!out.flush()) throw std::system_error(errno, std::generic_category(), "cannot write " + record.string());
}

std::string BuildIdentity::first_change_since(const fs::path& record) const {
  for (const auto& [name, hash] : read_identity(record)) {
    if (!hash.ends_with(declared_.contains(name) ? declared_.at(name) : hash_if_present(local_file(name))))
      return local_file(name).empty() ? name : local_file(name).native();
  }
  return "";
}

std::string conflict_among_identities(const fs::path& directory) {
  std::map<std::pair<std::string, std::string>, std::string> hashes;  // by build and name
  std::error_code was_deleted;
  for (const fs::path& record : fs::directory_iterator(directory, was_deleted)) {
    if (record.extension() != identity_extension) continue;
    for (const auto& [name, hash] : read_identity(record)) {
      // The files that a search path has led to are compared themselves.
      if (!name.starts_with("the variable") && !hash.starts_with(modified_mark) &&
          hashes.try_emplace({record.stem().stem(), name}, hash).first->second != hash)
        return name;
    }
  }
  return "";
}

}  // namespace ordeal::harness
