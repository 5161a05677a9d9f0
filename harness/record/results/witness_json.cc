#include "harness/record/results/witness_json.h"

#include <fmt/format.h>

#include <boost/json/parse.hpp>

#include "checker/formats/json/json_lines.h"
#include "harness/record/results/results_fields.h"
#include "harness/text/escape.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;

constexpr JsonWriter encode;

json::value event_value(const checker::Event& event) {
  return json::parse(valid_utf8(checker::write_json_line(event)));
}

json::value blocks_value(const std::optional<checker::Contradiction>& blocks) {
  if (!blocks.has_value()) return nullptr;
  return json::object{{"values", {encode(blocks->one), encode(blocks->other)}},
                      {"operations", encode(blocks->operations)},
                      {"sentence", encode(blocks->sentence)}};
}

constexpr std::size_t most_objects_in_text = 200;

}  // namespace

json::object witness_json(const checker::Witness& witness) {
  json::array operations;
  for (const checker::Event& event : witness.operations) operations.push_back(event_value(event));
  return {
      {"key", encode(witness.key)},
      {"culprit", witness.completion.index},
      {"prefix", json::object{{"last_event", witness.completion.index}, {"operations", witness.prefix_operations}}},
      {"operation", json::object{{"call", event_value(witness.call)}, {"completion", event_value(witness.completion)}}},
      {"explanation", encode(witness.explanation)},
      {"last_configurations", encode(witness.states)},
      {"operations", std::move(operations)},
      {"operations_in_all", witness.operations_in_all},
      {"begins", encode(witness.begins)},
      {"order", encode(witness.order)},
      {"blocks", blocks_value(witness.blocks)},
      {"transactions", encode(witness.transactions)},
      {"cycle", encode(witness.cycle)},
      {"confirmed", encode(witness.confirmed)}};
}

json::array orders_json(const std::vector<checker::ObjectOrder>& orders) {
  json::array array;
  for (const checker::ObjectOrder& order : orders) {
    array.push_back(json::object{{"key", encode(order.key)},
                                 {"operations", order.operations},
                                 {"verified", order.verified},
                                 {"order", encode(order.calls)}});
  }
  return array;
}

std::string orders_text(const std::vector<checker::ObjectOrder>& orders) {
  std::string out;
  for (std::size_t at = 0; at < std::min(orders.size(), most_objects_in_text); ++at) {
    const checker::ObjectOrder& order = orders[at];
    const std::string name = order.key.has_value() ? "key " + elided(for_terminal(*order.key), 40) : "the history";
    if (!order.verified) {
      out +=
          fmt::format("{}: no linearization of its {} was found within the limits; this does not affect the verdict\n",
                      name, counted(order.operations, "operation"));
    } else if (order.words.empty()) {
      out +=
          fmt::format("{}: linearization of {}, verified by replay{}\n", name, counted(order.calls.size(), "operation"),
                      order.calls.empty() ? "" : " (use --json to print it)");
    } else {
      out += fmt::format("{}: one possible linearization, verified by replay\n", name);
      for (std::size_t i = 0; i < order.words.size(); ++i) {
        out += fmt::format("  {}  {}\n", right_aligned(std::to_string(i + 1), 3),
                           elided(for_terminal(order.words[i]), 110));
      }
    }
  }
  if (orders.size() > most_objects_in_text) {
    out += fmt::format("and {}\n", counted(orders.size() - most_objects_in_text, "more key"));
  }
  return out;
}

}  // namespace ordeal::harness
