// Writes a target's `files` and runs the steps of its `setup` on one node.

#include "harness/cluster/nodes/setup_steps.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <system_error>

#include "harness/cluster/builds/container.h"
#include "harness/cluster/nodes/cluster_access.h"
#include "harness/cluster/nodes/node_life.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/redaction/secrets.h"
#include "harness/text/json_field.h"

namespace ordeal::harness {
namespace {

namespace asio = boost::asio;
using std::chrono::milliseconds;

void write_node_file(const NodeFile& file, const NodeDescription& node, const NodeVariables& variables) {
  const std::filesystem::path path = node.folder / substitute(file.path, variables);
  std::error_code error;
  std::filesystem::create_directories(path.parent_path(), error);
  std::ofstream out(path, std::ios::binary | std::ios::trunc);
  out << substitute(file.text, variables);
  out.close();
  if (error || !out) {
    throw ClusterError(fmt::format("{}: {}: cannot be written: {}", node.sandbox.name, path.native(),
                                   error ? error.message() : std::strerror(errno)));
  }
}

// The name of a value that the step uses and that has not been captured yet; empty: there is none.
std::string uncaptured_value(const SetupStep& step, NodeVariables variables) {
  std::string missing;
  variables.captured = [&missing, known = variables.captured](const std::string& name) {
    if (!known(name)) missing = name;
    return std::nullopt;
  };
  substitute(step.question, variables);
  return missing;
}

// Empty: the response does not contain the value.
std::string extract(const Capture& capture, const std::string& body) {
  std::string text;
  if (capture.field.empty()) {
    re2::RE2::PartialMatch(body, compiled_pattern(capture.matches), &text);
    return text;
  }
  const boost::json::value parsed = json_or_null(body);
  const boost::json::value* field = field_of(parsed, capture.field);
  return field == nullptr || field->is_null() ? "" : as_text(field);
}

// Stands in for a response with secrets that are not known, and so cannot be redacted.
std::string outline_of(const std::string& body) {
  const boost::json::value parsed = json_or_null(body);
  std::string outline = fmt::format("{} bytes that may contain secrets", body.size());
  if (!parsed.is_object()) return outline;
  std::vector<std::string> fields;
  for (const auto& field : parsed.get_object()) fields.emplace_back(field.key());
  return printable(fmt::format("{}, with the fields {}", outline, fmt::join(fields, ", ")));
}

// Empty: the step has succeeded.
std::string why_step_failed(const SetupStep& step, const ProbeResponse& answer, const std::string& matches) {
  const bool has_secrets = answer.status / 100 == 2 && std::ranges::any_of(step.captures, &Capture::secret);
  const std::string shown = has_secrets ? outline_of(answer.body) : printable_answer(answer.body, shown_response_bytes);
  if (std::string why = why_not(answer, step.status, matches, shown); !why.empty()) return why;
  for (const Capture& capture : step.captures) {
    if (!extract(capture, answer.body).empty()) continue;
    return fmt::format("cannot capture {}: found no {}{} in the response: {}", capture.name, capture.field,
                       capture.matches, shown);
  }
  return "";
}

}  // namespace

asio::awaitable<std::string> NodeProcesses::try_step(nemesis::Node node, SetupStep step, milliseconds timeout) {
  const NodeVariables values = variables(node);
  const Role* role = find_role(target_, step.role);
  if (role != nullptr && !role->runs_on(node)) co_return "";
  if (step.skips_first && (role != nullptr ? node == role->nodes.front() : values.id == 1)) co_return "";
  if (const std::string missing = uncaptured_value(step, values); !missing.empty()) {
    if (step.when == SetupStep::When::each_start) co_return "";  // it is meant for later starts
    throw ClusterError(
        fmt::format("{}: a setup step uses ${{{}}} before it is captured; reorder `setup`", node, missing));
  }
  const NodeProbe request = question(node, step.question);
  const ProbeResponse answer = co_await ask(request, timeout);
  for (const Capture& capture : step.captures) {  // even if the step fails for another reason
    if (capture.secret && answer.status / 100 == 2) add_secret(extract(capture, answer.body));
  }
  const std::string why = why_step_failed(step, answer, substitute(step.matches, values));
  if (!why.empty()) co_return fmt::format("{}: {}", with_body(request.question), why);
  for (const Capture& capture : step.captures) {
    const CapturedValue value{step.at_each ? node : "", capture.name, extract(capture, answer.body), capture.secret};
    store_captured(value);
    if (listeners_.captured) listeners_.captured(value);
  }
  co_return "";
}

std::string NodeProcesses::try_step_and_wait(const nemesis::Node& node, const SetupStep& step, milliseconds timeout) {
  asio::io_context loop{1};
  std::string why;
  asio::co_spawn(loop, try_step(node, step, timeout), [&](const std::exception_ptr& failure, std::string result) {
    if (failure) std::rethrow_exception(failure);
    why = std::move(result);
  });
  loop.run();
  return why;
}

void NodeProcesses::store_captured(const CapturedValue& value) {
  access_->store(value);
  for (const auto& node : nodes_) observer_->set_probes(probes_of(node->name()));
}

void NodeProcesses::write_files(const nemesis::Node& node, const std::vector<NodeFile>& files) const {
  for (const NodeFile& file : files) write_node_file(file, at(node).description, variables(node));
}

// `first`: the node starts with an empty data directory.
void NodeProcesses::prepare_node(const Node& node, const Target& target, const NodeVariables& variables, bool first) {
  for (const NodeFile& file : target.files) {
    if (first || file.each_start) write_node_file(file, node.description, variables);
  }
  const SandboxNode& sandbox = node.description.sandbox;
  if (sandbox.container) sandbox.container->mount(sandbox, variables, first);
  for (const SetupStep& step : target.setup) {
    if (!first || step.when != SetupStep::When::before_start) continue;
    // A value for the whole cluster, such as its ID, is created only once.
    if (!step.at_each && !step.captures.empty() && variables.captured(step.captures.front().name)) continue;
    const std::string why = try_step_and_wait(node.name(), step, std::chrono::ceil<milliseconds>(step.within));
    if (!why.empty()) {
      throw ClusterError(
          fmt::format("{}: cannot be started: a before-start setup command failed: {}", node.name(), why));
    }
    for (const NodeFile& file : target.files) {
      if (step.captures.empty() || file.text.find(captured_prefix) == std::string::npos) continue;
      write_node_file(file, node.description, variables);
    }
  }
}

// The steps run in the background, since they may need the other nodes, which a fault can hold back for any time. The
// caller must hold mutex_.
void NodeProcesses::begin_start_steps(Node& node) {
  using enum SetupStep::When;
  const bool founds_cluster = !std::exchange(node.has_started, true) && &node == nodes_.front().get();
  std::vector<SetupStep> steps;
  for (const SetupStep& step : steps_before_readiness(target_.setup)) {
    if (step.when == each_start || (step.when == first_ready && founds_cluster)) steps.push_back(step);
  }
  if (steps.empty()) return;
  node.pending_step = "no response yet";
  asio::co_spawn(monitor_->loop, run_start_steps(node, node.session, std::move(steps)), asio::detached);
}

asio::awaitable<void> NodeProcesses::run_start_steps(Node& node, pid_t life, std::vector<SetupStep> steps) {
  asio::steady_timer timer(monitor_->loop);
  for (std::size_t done = 0; done < steps.size() && life_of(node) == life;) {
    std::string why;
    try {
      why = co_await try_step(node.name(), steps[done], std::chrono::ceil<milliseconds>(steps[done].within));
    } catch (const std::runtime_error& error) {
      why = error.what();
    }
    if (why.empty()) ++done;
    if (const std::lock_guard lock(mutex_); node.session == life) {
      node.pending_step = why.empty() && done < steps.size() ? "no response yet" : why;
    }
    timer.expires_after(milliseconds(why.empty() ? 0 : 100));
    co_await timer.async_wait(asio::use_awaitable);
  }
}

}  // namespace ordeal::harness
