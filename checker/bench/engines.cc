#include "checker/bench/engines.h"

#include <array>
#include <chrono>
#include <utility>
#include <vector>

#include "checker/linearizability/collection.h"
#include "checker/linearizability/judge_object.h"
#include "checker/linearizability/problem/order_result.h"
#include "checker/linearizability/response_order.h"
#include "checker/linearizability/search/quick_walk.h"
#include "checker/linearizability/search/search.h"
#include "checker/linearizability/zones/zones.h"
#include "checker/streaming/register_stream.h"

namespace ordeal::checker {
namespace {

LinearizableOptions with_clock(LinearizableOptions options) {
  const auto began = std::chrono::steady_clock::now();
  options.elapsed = [began] { return std::chrono::steady_clock::now() - began; };
  return options;
}

// The whole check: from the events to the verdict and, if there is a violation, its witness.
Prepare prepare_check(const Input& input) {
  return [&input]() -> Work {
    return [&input, source = std::shared_ptr<EventSource>(input.open())] {
      source->rewind();
      return to_string(check_linearizable(*source, with_clock(input.options)).finding.verdict);
    };
  };
}

// The streaming check alone: all keys in one pass.
Prepare prepare_stream(const Input& input) {
  return [&input]() -> Work {
    return [&input, source = std::shared_ptr<EventSource>(input.open())]() -> std::string {
      const bool streams =
          input.options.model == ModelName::register_ || input.options.model == ModelName::cas_register;
      if (!streams) return "-";
      source->rewind();
      RegisterStream stream(source->vocabulary(), input.options);
      for (auto events = source->next(); !events.empty(); events = source->next()) stream.add(events);
      if (stream.violation_count() > 0) return "invalid";
      return stream.undecided_count() == 0 ? "valid" : "-";
    };
  };
}

// Judges the keys until one is invalid. `judge` returns the result of any engine; `undecided` is the verdict if it
// cannot tell for some key.
template <typename Keys, typename Judge>
std::string verdict_of(Keys& keys, const char* undecided, const Judge& judge) {
  std::string verdict = "valid";
  for (auto& key : keys) {
    Budget budget({}, {}, std::size_t{4} << 30);
    const auto answer = judge(key, budget).answer;
    using Answer = decltype(answer);
    if (answer == Answer::not_linearizable) return "invalid";
    if (answer != Answer::linearizable) verdict = undecided;
  }
  return verdict;
}

std::string portfolio_of(const Input& input, const Collection& collection, Vocabulary& words) {
  const Model& model = model_of(input.options.model);
  const Atom initial = words.atom(model.initial(input.options.initial));
  return verdict_of(collection.objects, "unknown", [&](const JudgedObject& object, Budget& budget) {
    return judge_object({.operations = object.operations, .model = model, .initial = initial, .vocabulary = words},
                        budget);
  });
}

// The engines in turn, starting from the events: the work includes finding the completion and the key of each call.
Prepare prepare_verdict(const Input& input) {
  return [&input]() -> Work {
    const auto source = std::shared_ptr<EventSource>(input.open());
    std::vector<CompactEvent> all;
    for (auto events = source->next(); !events.empty(); events = source->next()) {
      all.insert(all.end(), events.begin(), events.end());
    }
    return [&input, source, all = std::move(all)] {
      const CollectionOptions everything;
      OngoingCollection collection(source->vocabulary(), input.options, everything);
      collection.add(all);
      return portfolio_of(input, collection.finish(), source->vocabulary());
    };
  };
}

// The operations of all keys, prepared for engines that judge one key.
struct PreparedKeys {
  explicit PreparedKeys(const Input& of)
      : input(of),
        model(model_of(of.options.model)),
        source(of.open()),
        collection(collect(*source, of.options, {})),
        initial(source->vocabulary().atom(model.initial(of.options.initial))) {
    problems.reserve(collection.objects.size());
    for (const JudgedObject& object : collection.objects) {
      problems.push_back(prepare_compact(object.operations, model, initial, source->vocabulary()));
    }
  }

  const Input& input;
  const Model& model;
  std::unique_ptr<EventSource> source;
  Collection collection;
  Atom initial;
  std::vector<KeyProblem> problems;
};

template <std::string (*judge)(PreparedKeys&)>
Prepare prepare_keys(const Input& input) {
  return [&input]() -> Work { return [keys = std::make_shared<PreparedKeys>(input)] { return judge(*keys); }; };
}

std::string by_order(PreparedKeys& keys) {
  const Vocabulary& words = keys.source->vocabulary();
  return verdict_of(keys.collection.objects, "-", [&](const JudgedObject& object, Budget&) {
    return judge_by_order(
        {.key = object.operations, .model = keys.model, .initial = keys.initial, .vocabulary = words});
  });
}

std::string by_zones(PreparedKeys& keys) {
  return verdict_of(keys.problems, "-",
                    [](KeyProblem& key, Budget& budget) { return judge_by_zones(key.problem(), budget); });
}

std::string by_portfolio(PreparedKeys& keys) {
  return portfolio_of(keys.input, keys.collection, keys.source->vocabulary());
}

std::string by_quick_walk(PreparedKeys& keys) {
  return verdict_of(keys.collection.objects, "-", [&](const JudgedObject& object, Budget& budget) {
    return walk_quickly(object.operations, keys.initial, budget);
  });
}

std::string by_search(PreparedKeys& keys) {
  return verdict_of(keys.problems, "unknown",
                    [](KeyProblem& key, Budget& budget) { return search(key.problem(), budget); });
}

constexpr std::array engines = {
    BenchEngine{"check", "the whole check, from events to the verdict and its witness", prepare_check},
    BenchEngine{"stream", "registers with unique values: one pass over the events of all keys", prepare_stream},
    BenchEngine{"order", "the model's fast path, key by key, on collected operations", prepare_keys<by_order>},
    BenchEngine{"zones", "the zone algorithm, key by key, on prepared operations", prepare_keys<by_zones>},
    BenchEngine{"portfolio", "all engines in turn, key by key, on collected operations", prepare_keys<by_portfolio>},
    BenchEngine{"verdict", "all engines in turn on events in memory, including the pairing of events", prepare_verdict},
    BenchEngine{"quick", "the quick walk, key by key, on collected operations", prepare_keys<by_quick_walk>},
    BenchEngine{"search", "the search, key by key, on prepared operations", prepare_keys<by_search>},
};

}  // namespace

std::span<const BenchEngine> bench_engines() {
  return engines;
}

}  // namespace ordeal::checker
