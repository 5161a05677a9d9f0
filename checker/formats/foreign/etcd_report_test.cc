// Reports of a small store that behaves like etcd, and of one that does not.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>
#include <vector>

#include "checker/etcd/check_report.h"
#include "checker/formats/history_reader.h"
#include "checker/linearizable.h"

namespace ordeal::checker {
namespace {

struct Entry {
  std::string value;
  std::int64_t modified = 0, lease = 0;
};

class Store {
 public:
  explicit Store(std::uint64_t seed) : random_(seed) {}

  // Returns a report of `requests` requests by several clients at the same time.
  std::string report(int requests) {
    std::vector<int> clients = {1, 2, 3, 4};
    for (int i = 1; i <= requests; ++i) {
      const std::size_t which = static_cast<std::size_t>(i) % clients.size();
      const bool lost = draw(10) == 0;
      const std::string operation = lost && draw(2) == 0 ? never_done() : done(lost);
      const std::int64_t now = 10'000 * i;
      text_ += fmt::format(R"({{"ClientId":{},{},"Call":{},"Return":{}}})", clients[which], operation,
                           now - draw(19'000), now + draw(19'000)) +
               "\n";
      if (lost) clients[which] = next_client_++;
    }
    for (std::int64_t lease = 1; lease <= lease_; ++lease) {
      text_ += fmt::format(R"({{"ClientId":0,"Input":{{"Type":"leaseGrant","LeaseGrant":{{"LeaseID":{}}}}},)"
                           R"("Output":{{"Revision":1}},"Call":-20000,"Return":-19999}})"
                           "\n",
                           lease);
    }
    return text_;
  }

  int stale_reads = 0;  // how many stale reads are still to be made

 private:
  std::int64_t draw(std::int64_t below) {
    return static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(below));
  }
  std::string some_key() { return fmt::format("key{}", draw(4)); }

  std::string kvs(const std::string& from, const std::string& to) {
    std::vector<std::string> shown;
    for (const auto& [key, entry] : keys_) {
      if (to.empty() ? key != from : key < from || key >= to) continue;
      const std::int64_t stale = entry.modified > 2 && stale_reads > 0 && from == key ? stale_reads-- : 0;
      shown.push_back(fmt::format(R"({{"Key":"{}","Value":{{"Value":"{}"}},"ModRevision":{}}})", key, entry.value,
                                  entry.modified - (stale > 0 ? 1 : 0)));
    }
    return fmt::format(R"("KVs":[{}],"Count":{})", fmt::join(shown, ","), shown.size());
  }

  // One operation of a transaction: the request and its answer.
  std::pair<std::string, std::string> operation(const std::string& key, bool& changed) {
    const std::int64_t kind = draw(5);
    if (kind == 0)
      return {fmt::format(R"({{"Type":"range-operation","Range":{{"Start":"{}","End":""}}}})", key),
              fmt::format("{{{}}}", kvs(key, ""))};
    if (kind == 1) {
      const std::size_t deleted = keys_.erase(key);
      changed = changed || deleted > 0;
      return {fmt::format(R"({{"Type":"delete-operation","Delete":{{"Key":"{}"}}}})", key),
              fmt::format(R"({{"Deleted":{}}})", deleted)};
    }
    const std::int64_t lease = draw(3) == 0 ? lease_ : 0;
    keys_[key] = {.value = std::to_string(++values_), .modified = revision_ + 1, .lease = lease};
    changed = true;
    return {fmt::format(R"({{"Type":"put-operation","Put":{{"Key":"{}","Value":{{"Value":"{}"}},"LeaseID":{}}}}})", key,
                        values_, lease),
            "{}"};
  }

  std::string done(bool lost) {
    const std::int64_t kind = draw(10);
    if (kind < 3) {
      const std::string from = some_key(), to = kind == 0 ? "key9" : "";
      return fmt::format(R"("Input":{{"Type":"range","Range":{{"Start":"{}","End":"{}","Revision":0}}}},"Output":{})",
                         from, to,
                         lost ? R"({"Error":"timeout"})"
                              : fmt::format(R"({{"Range":{{{}}},"Revision":{}}})", kvs(from, to), revision_));
    }
    if (kind == 3 && !lost) {
      const bool changed = std::erase_if(keys_, [&](const auto& key) { return key.second.lease == lease_; }) > 0;
      revision_ += changed ? 1 : 0;
      return fmt::format(
          R"("Input":{{"Type":"leaseRevoke","LeaseRevoke":{{"LeaseID":{}}}}},"Output":{{"Revision":{}}})", lease_++,
          revision_);
    }
    // A transaction on one to three keys, sometimes with a condition that holds or does not.
    std::string conditions = "null";
    bool failed = false;
    if (draw(3) == 0) {
      const std::string key = some_key();
      const std::int64_t expected = keys_.contains(key) ? keys_[key].modified : 0;
      failed = draw(2) == 0;
      conditions = fmt::format(R"([{{"Key":"{}","ExpectedRevision":{}}}])", key, expected + (failed ? 1 : 0));
    }
    std::vector<std::string> asked, answered;
    bool changed = false;
    const std::int64_t first = draw(4), keys = failed ? 0 : 1 + (draw(3) == 0 ? draw(3) : 0);
    for (std::int64_t i = 0; i < keys; ++i) {
      auto [question, answer] = operation(fmt::format("key{}", (first + i) % 4), changed);
      asked.push_back(question);
      answered.push_back(answer);
    }
    revision_ += changed ? 1 : 0;
    return fmt::format(
        R"("Input":{{"Type":"txn","Txn":{{"Conditions":{},"OperationsOnSuccess":[{}],"OperationsOnFailure":null}}}},"Output":{})",
        conditions, fmt::join(asked, ","),
        lost ? R"({"Error":"timeout"})"
             : fmt::format(R"({{"Txn":{{"Failure":{},"Results":[{}]}},"Revision":{}}})", failed,
                           fmt::join(answered, ","), revision_));
  }

  std::string never_done() {
    return fmt::format(
        R"("Input":{{"Type":"txn","Txn":{{"OperationsOnSuccess":[{{"Type":"put-operation","Put":{{"Key":"{}","Value":{{"Value":"{}"}}}}}}]}}}},"Output":{{"Error":"refused"}})",
        some_key(), ++values_);
  }

  std::mt19937_64 random_;
  std::map<std::string, Entry> keys_;
  std::int64_t revision_ = 1, values_ = 0, lease_ = 1;
  int next_client_ = 5;
  std::string text_;
};

Verdict verdict_of(const HistoryFile& file) {
  LinearizableOptions options;
  options.model = ModelName::kv_revisions;
  return check_linearizable(file.events, options).finding.verdict;
}

TEST(EtcdReport, IsValidWhenTheStoreIs) {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    const std::string report = Store(seed).report(static_cast<int>(5 + seed % 40));
    const HistoryFile file = read_history(report, "operations.json");
    EXPECT_EQ(file.format, "etcd's robustness report");
    ASSERT_EQ(verdict_of(file), Verdict::valid) << seed << "\n" << report;
    const Finding finding = etcd::check_report(*file.notes.etcd_report, 1, {});
    ASSERT_EQ(finding.verdict, Verdict::valid) << seed << ": " << finding.summary << "\n" << report;
  }
}

TEST(EtcdReport, ShowsAStaleRead) {
  int found = 0;
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    Store store(seed);
    store.stale_reads = 1;
    const std::string report = store.report(15);
    if (store.stale_reads == 0 && verdict_of(read_history(report, "operations.json")) == Verdict::invalid) ++found;
  }
  EXPECT_GT(found, 20);
}

TEST(EtcdReport, OfOneClientIsRefused) {
  const std::string of_all = Store(4).report(200);
  std::string of_one;
  for (std::size_t begin = 0; begin < of_all.size(); begin = of_all.find('\n', begin) + 1) {
    const std::string line = of_all.substr(begin, of_all.find('\n', begin) + 1 - begin);
    if (line.starts_with(R"({"ClientId":1,)")) of_one += line;
  }
  EXPECT_THAT(
      [&] { read_history(of_one, "operations.json"); },
      testing::ThrowsMessage<FormatError>(testing::HasSubstr("pass the report directory that contains client-1")));
}

}  // namespace
}  // namespace ordeal::checker
