#include "harness/study/bundle/repeat_rates.h"

#include <re2/re2.h>

#include <boost/json.hpp>

#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

constexpr const char* replays_file = "replays.json";

Rate stored_rate(const std::filesystem::path& file, const std::string& key) {
  boost::system::error_code ignored;
  const boost::json::value all = boost::json::parse(os::open_file(file).read_rest(), ignored);
  const auto number = [&](const char* field) {
    const boost::json::value* value = all.find_pointer("/" + key + field, ignored);
    return value != nullptr && value->is_int64() ? value->to_number<int>(ignored) : -1;
  };
  const Rate rate{number("/failed"), number("/runs")};
  return rate.failed < 0 || rate.failed > rate.runs ? Rate() : rate;
}

}  // namespace

void add_replays(const RunDirectory& folder, bool retargeted, const Rate& rate) {
  const auto total = [&](const char* key, const Rate& added) {
    const Rate before = stored_rate(folder.path() / replays_file, key);
    return boost::json::object{{"failed", before.failed + added.failed}, {"runs", before.runs + added.runs}};
  };
  const boost::json::object all{{"recorded", total("recorded", retargeted ? Rate() : rate)},
                                {"retargeted", total("retargeted", retargeted ? rate : Rate())}};
  write_file(folder.path() / replays_file, boost::json::serialize(all) + "\n");
}

std::vector<RepeatRate> repeat_rates(const RunDirectory& folder) {
  std::vector<RepeatRate> rates;
  const auto add = [&](const std::string& what, const Rate& rate) {
    if (rate.runs > 0 && rate.failed <= rate.runs) rates.push_back({what, rate});
  };
  for (const std::filesystem::path& file : {folder.regression(), folder.shrunk_plan(), folder.shrunk_scenario()}) {
    Rate rate;
    const std::string text = os::open_file(file).read_rest();
    const char* clock = text.find("\n# Measured in simulated time") == text.npos ? "" : " in simulated time";
    if (re2::RE2::PartialMatch(text, R"(^# Fails (\d+) of (\d+))", &rate.failed, &rate.runs))
      add("Runs of the reduced test " + file.filename().string() + clock, rate);
  }
  add("Replays of the recorded run", stored_rate(folder.path() / replays_file, "recorded"));
  add("Replays that chose the faulty nodes by role (--retarget)",
      stored_rate(folder.path() / replays_file, "retargeted"));
  add("Baseline runs of the experiments", stored_rate(folder.path() / "experiments.json", "baseline"));
  add("Replays of the simulated run in real time", stored_rate(folder.path() / "causality.json", "real_time"));
  return rates;
}

}  // namespace ordeal::harness
