#include "harness/record/directory/compact_directory.h"

#include <sys/stat.h>

#include <fstream>
#include <set>
#include <stdexcept>
#include <vector>

#include "harness/record/directory/coverage_environment.h"
#include "harness/record/directory/images_file.h"
#include "harness/record/directory/points_file.h"
#include "harness/record/directory/simulation_file.h"
#include "harness/record/directory/sparse_file.h"
#include "harness/record/history/open_sink.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

namespace {

void for_each_file(const RunDirectory& folder, const auto& visit) {
  std::error_code gone;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder.path(), gone)) {
    if (!entry.is_symlink() && entry.is_regular_file(gone)) visit(entry.path());
  }
}

}  // namespace

void pack_history(const RunDirectory& folder) {
  const fs::path plain = folder.history();
  if (!fs::exists(plain) || plain.extension() == ".zst") return;
  const fs::path packed = plain.string() + ".zst", fresh = plain.string() + ".new.zst";
  {
    std::ifstream in(plain, std::ios::binary);
    const std::unique_ptr<checker::ByteSink> out = open_sink(fresh.string());
    std::vector<char> piece(1 << 20);
    while (in.read(piece.data(), static_cast<std::streamsize>(piece.size())) || in.gcount() > 0) {
      out->write({piece.data(), static_cast<std::size_t>(in.gcount())});
    }
    if (!in.eof()) throw std::runtime_error("cannot read " + plain.string());
    out->finish();
  }
  fs::rename(fresh, packed);
  fs::remove(plain);
}

void leave_results(const RunDirectory& folder) {
  const std::set<fs::path> left{folder.plan(),
                                folder.target(),
                                folder.schedule(),
                                folder.scenario(),
                                folder.test(),
                                folder.inputs(),
                                folder.results(),
                                folder.experiments(),
                                folder.path() / simulation_file,
                                folder.causality(),
                                folder.path() / "replays.json",
                                folder.shrunk_plan(),
                                folder.shrunk_scenario(),
                                folder.regression(),
                                folder.not_shrunk(),
                                folder.target_origin(),
                                folder.path() / coverage_directory,
                                folder.path() / points_file,
                                folder.path() / images_file};
  std::vector<fs::path> others;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder.path())) {
    if (!left.contains(entry.path())) others.push_back(entry.path());
  }
  for (const fs::path& other : others) fs::remove_all(other);
}

void compact_run(const RunDirectory& folder, checker::Verdict verdict) {
  if (verdict == checker::Verdict::valid) return leave_results(folder);
  pack_history(folder);
  for_each_file(folder, make_sparse);
}

std::uint64_t bytes_of(const RunDirectory& folder) {
  constexpr std::uint64_t block = 512;  // in which stat() counts, whatever the disk's own are
  std::uint64_t blocks = 0;
  for_each_file(folder, [&](const fs::path& file) {
    struct stat about{};
    if (stat(file.c_str(), &about) == 0) blocks += static_cast<std::uint64_t>(about.st_blocks);
  });
  return blocks * block;
}

}  // namespace ordeal::harness
