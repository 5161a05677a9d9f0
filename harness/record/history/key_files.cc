#include "harness/record/history/key_files.h"

#include <fmt/format.h>

#include <cerrno>
#include <fstream>
#include <string_view>
#include <system_error>
#include <utility>

#include "checker/formats/jepsen/edn_writer.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t most_held = std::size_t{64} << 20;

// The name of a key's file, with other characters as %2f. The number is needed, as two long keys may begin alike.
std::string file_name(std::string_view key, std::size_t number) {
  constexpr std::size_t longest = 200;
  std::string name;
  for (const char c : key) {
    const bool is_plain = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' ||
                          c == '_' || (c == '.' && !name.empty());
    name += is_plain ? std::string(1, c) : fmt::format("%{:02x}", static_cast<unsigned>(static_cast<unsigned char>(c)));
  }
  if (name.empty()) name = "%";
  if (name.size() > longest) name = fmt::format("{}%{}", name.substr(0, longest), number);
  return name + ".edn";
}

checker::Event as_knossos_says_it(checker::Event event) {
  event.key.reset();
  if (event.f == "get") event.f = "read";
  if (event.f == "put" || event.f == "delete") event.f = "write";
  return event;
}

}  // namespace

KeyFiles::KeyFiles(std::filesystem::path folder) : folder_(std::move(folder)) {
  std::filesystem::create_directories(folder_);
}

void KeyFiles::write(checker::Event event) {
  if (!event.key || event.process == checker::nemesis_process) return;
  const auto [found, is_new] = files_.try_emplace(*event.key);
  File& file = found->second;
  if (is_new) file.name = file_name(*event.key, files_.size());
  const std::string line = checker::write_edn_line(as_knossos_says_it(std::move(event))) + '\n';
  file.text += line;
  held_ += line.size();
  if (held_ >= most_held) finish();
}

void KeyFiles::finish() {
  for (auto& [key, file] : files_) flush(file);
  held_ = 0;
}

void KeyFiles::flush(File& file) {
  if (file.text.empty()) return;
  const std::filesystem::path path = folder_ / file.name;
  std::ofstream out(path, std::ios::binary | (file.begun ? std::ios::app : std::ios::trunc));
  out << file.text << std::flush;
  if (!out) {
    throw std::system_error(errno, std::generic_category(), fmt::format("{}: cannot be written", path.string()));
  }
  file.begun = true;
  file.text = std::string();
}

}  // namespace ordeal::harness
