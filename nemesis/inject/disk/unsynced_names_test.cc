#include "nemesis/inject/disk/unsynced_names.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <cstdio>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <sstream>

#include "nemesis/inject/testing/temporary_directory.h"
#include "os/descriptor.h"

namespace ordeal::nemesis {
namespace {

namespace fs = std::filesystem;

// Runs system calls on real files. It is also the reference implementation: where UnsyncedNames predicts a call's
// result and undoes the lost changes by path, this class sees the result and redoes the durable changes by inode.
class NameExperiment {
 public:
  using Tree = std::set<std::string>;  // "directory/" and "file=the path at which it was created"

  NameExperiment() { fs::create_directory(root_); }

  // For example: "mkdir a create a/f sync a rename a/f g exchange a g remove a sync-all".
  void run(const std::string& calls) {
    std::istringstream input(calls);
    for (std::string call, path, other; input >> call;) {
      if (call != "sync-all") input >> path;
      if (call == "rename" || call == "exchange") {
        input >> other;
        rename(path, other, call == "exchange");
      } else if (call == "remove") {
        remove(path);
      } else if (call == "sync") {
        sync(path);
      } else if (call == "sync-all") {
        names_.all_synced(next_);
        for (Change& change : changes_) change.is_durable = true;
      } else {
        create(path, call == "mkdir");
      }
    }
  }

  Tree after_power_failure() {
    while (names_.size() > 0) names_.undo_last({});
    Tree tree;
    for (const auto& entry : fs::recursive_directory_iterator(root_))
      tree.insert(entry.path().lexically_relative(root_).native() +
                  (entry.is_directory() ? "/" : "=" + content_of(entry)));
    return tree;
  }

  Tree expected() const {
    Entries durable;
    for (const Change& change : changes_) {
      if (change.is_durable) durable.insert(change.entries.begin(), change.entries.end());
    }
    return list(durable, inode(""), "");
  }

 private:
  using Inode = UnsyncedNames::Inode;
  using Entry = std::pair<Inode, std::string>;  // a name in a directory
  using Entries = std::map<Entry, Inode>;       // Inode(): removed
  struct Change {
    Entries entries;
    std::set<Entry> traversed;
    std::optional<Entry> added;  // which did not exist before
    bool is_durable = false;
  };

  Inode inode(const fs::path& path) const {
    struct stat status{};
    return stat((root_ / path).c_str(), &status) == 0 ? Inode(status.st_dev, status.st_ino) : Inode();
  }
  Entry entry_of(const fs::path& path) const { return {inode(path.parent_path()), path.filename()}; }

  void record(std::initializer_list<fs::path> paths, bool adds_first) {
    Change change;
    if (adds_first) change.added = entry_of(*paths.begin());
    for (fs::path path : paths) {
      change.entries[entry_of(path)] = inode(path);
      for (; !path.empty(); path = path.parent_path()) change.traversed.insert(entry_of(path));
    }
    changes_.insert(changes_.begin(), change);
  }

  void create(const std::string& path, bool is_directory) {
    if (inode(path) != Inode()) return;
    names_.before_create(next_++, root_ / path);
    if (is_directory ? mkdir((root_ / path).c_str(), 0700) != 0 : !(std::ofstream(root_ / path) << path)) return;
    open_files_.push_back(os::open_file(root_ / path, O_RDONLY));
    labels_[inode(path)] = is_directory ? "/" : "=" + path;
    record({path}, /*adds_first=*/true);
  }

  void remove(const std::string& path) {
    names_.before_remove(next_++, root_ / path);
    if (std::remove((root_ / path).c_str()) == 0) record({path}, /*adds_first=*/false);
  }

  void rename(const std::string& from, const std::string& to, bool exchange) {
    names_.before_rename(next_++, root_ / from, root_ / to, exchange);
    const bool is_free = inode(to) == Inode();
    const int result =
        renameat2(AT_FDCWD, (root_ / from).c_str(), AT_FDCWD, (root_ / to).c_str(), exchange ? RENAME_EXCHANGE : 0);
    if (result == 0 && from != to) record({to, from}, is_free);
  }

  void sync(const std::string& path) {
    if (!fs::is_directory(root_ / path)) return;
    const Inode directory = inode(path);
    names_.synced(directory, next_);
    std::map<Entry, std::vector<Change*>> writers;  // the changes that this sync makes durable, the newest first
    for (Change& change : changes_) {
      if (change.is_durable) continue;
      for (const auto& [entry, child] : change.entries) change.is_durable |= entry.first == directory;
      for (const Entry& entry : change.traversed) change.is_durable |= writers.contains(entry);
      if (!change.is_durable) continue;
      for (const auto& [entry, child] : change.entries) writers[entry].push_back(&change);
      if (!change.added || writers[*change.added].front()->entries.at(*change.added) != Inode()) continue;
      // The entry was added and removed again, so the disk never sees it.
      for (Change* writer : writers[*change.added]) writer->entries.erase(*change.added);
      writers.erase(*change.added);
    }
  }

  Tree list(const Entries& entries, const Inode& directory, const std::string& prefix) const {
    Tree tree;
    for (const auto& [entry, child] : entries) {
      if (entry.first != directory || child == Inode()) continue;
      const std::string path = prefix + entry.second + labels_.at(child);
      tree.insert(path);
      tree.merge(list(entries, child, path));
    }
    return tree;
  }

  const TemporaryDirectory temporary_;
  const fs::path root_ = temporary_.path() / "data";
  UnsyncedNames names_{root_, temporary_.path() / "stash"};
  UnsyncedNames::Mark next_ = 1;
  std::vector<Change> changes_;  // the newest first
  std::map<Inode, std::string> labels_;
  std::vector<os::Descriptor> open_files_;  // so that no inode is reused
};

TEST(UnsyncedNames, APowerFailureLeavesExactlyTheDurableChanges) {
  const struct {
    const char *rule, *durable, *calls;
    NameExperiment::Tree tree;
  } table[] = {
      {"a failed rename is not undone", "mkdir a", "rename missing a", {"a/"}},
      {"a failed rename makes nothing durable",
       "mkdir a mkdir b",
       "create a/f rename b/missing a/f sync b",
       {"a/", "b/"}},
      {"a sync does not cover an earlier directory with the same path",
       "mkdir a create a/f",
       "remove a/f remove a mkdir a create a/f sync a",
       {"a/", "a/f=a/f"}},
      {"a replaced directory returns", "mkdir a", "mkdir b rename b a", {"a/"}},
      {"a file stays outside a durably removed directory",
       "mkdir a mkdir b create a/f",
       "create b/f rename a/f b/f remove a sync .",
       {"b/", "b/f=a/f"}},
      {"a directory is replaced below an unsynced rename",
       "mkdir a mkdir a/old create a/old/f mkdir a/new create a/new/f",
       "remove a/old/f rename a b rename b/new b/old sync b",
       {"a/", "a/old/", "a/old/f=a/new/f"}},
      {"a synced move does not cover an earlier move from the same temporary path",
       "mkdir tmp mkdir a mkdir b",
       "create tmp/f rename tmp/f a/f create tmp/f rename tmp/f b/f sync b",
       {"tmp/", "a/", "b/", "b/f=tmp/f"}},
      {"a path that stays in use makes the earlier move from it durable",
       "mkdir tmp mkdir a mkdir b create tmp/f create b/f",
       "rename tmp/f a/f rename b/f tmp/f sync b",
       {"tmp/", "tmp/f=b/f", "a/", "a/f=tmp/f", "b/"}},
  };
  for (const auto& [rule, durable, calls, tree] : table) {
    NameExperiment experiment;
    for (const char* part : {durable, "sync-all", calls}) experiment.run(part);
    EXPECT_EQ(experiment.expected(), tree) << rule;
    EXPECT_EQ(experiment.after_power_failure(), tree) << rule;
  }
}

TEST(UnsyncedNames, AgreeWithTheReferenceOnRandomCalls) {
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    std::mt19937_64 random(seed);
    const auto one_of = [&](std::initializer_list<const char*> all) {
      return std::string(all.begin()[random() % all.size()]);
    };
    const auto path = [&] {
      const std::string parent = one_of({"", "", "a/", "a/", "a.b/", "a.b/", "a/a/", "a.b/a/"});
      return " " + parent + one_of({"a", "a.b"});
    };
    std::string calls = "mkdir a mkdir a/a create a/a/a sync-all";
    for (std::uint64_t left = random() % 60; left > 0; --left) {
      const std::string call = one_of({"create", "mkdir", "remove", "rename", "rename", "exchange", "sync"});
      calls += "\n" + call + (call == "sync" && random() % 8 == 0 ? " ." : path());
      if (call == "rename" || call == "exchange") calls += path();
    }
    NameExperiment experiment;
    experiment.run(calls);
    ASSERT_EQ(experiment.after_power_failure(), experiment.expected()) << calls;
  }
}

}  // namespace
}  // namespace ordeal::nemesis
