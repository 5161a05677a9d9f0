// `ordeal convert FROM TO`: a history in another format, or compressed.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <memory>

#include "checker/formats/history_stream.h"
#include "checker/formats/history_writer.h"
#include "checker/phrases.h"
#include "harness/cli/check_flags.h"
#include "harness/cli/given_path.h"
#include "harness/cli/one_of.h"
#include "harness/cli/subcommands.h"
#include "harness/record/history/key_files.h"
#include "harness/record/history/open_bytes.h"
#include "harness/record/history/open_sink.h"
#include "harness/record/results/exit_code.h"
#include "harness/spec/schema/config_error.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::WrittenFormat;

struct ConvertFlags {
  std::string from, to;
  std::string format;  // empty: by the ending of `to`
  std::string keyed = "auto";
  std::vector<std::string> fields;
  bool by_key = false;
};

// The format that --to names, or else the one of the file name's ending, without .gz or .zst.
WrittenFormat format_of(const ConvertFlags& flags) {
  if (!flags.format.empty()) return *checker::written_format_named(flags.format);
  std::filesystem::path name(flags.to);
  if (name.extension() == ".gz" || name.extension() == ".zst") name.replace_extension();
  if (name.extension() == ".jsonl") return WrittenFormat::json_lines;
  if (name.extension() == ".ordh") return WrittenFormat::binary;
  if (name.extension() == ".edn") return WrittenFormat::edn;
  throw ConfigError(fmt::format(
      "{}: cannot infer the output format from the file name; add --to json-lines, binary or edn", flags.to));
}

void refuse_same_file(const ConvertFlags& flags) {
  std::error_code ignored;
  if (flags.to != "-" && std::filesystem::equivalent(flags.from, flags.to, ignored)) {
    throw ConfigError(fmt::format("{}: the output would overwrite the input; specify another output file", flags.to));
  }
}

// The written formats hold only events.
void warn_about_lost_notes(const checker::HistoryNotes& notes, const std::string& name) {
  const auto warn = [&](std::string_view what) { os::log_warning("{}: {}", name, what); };
  if (!notes.clients.empty()) warn("some clients are renumbered in the output");
  if (!notes.has_real_time) warn("the input has no times; check the output only with a model without real-time order");
  if (notes.starts_empty) warn("the keys start absent; check the output with --initial nil");
  if (notes.etcd_report)
    warn("the output lacks watches, compactions, versions and reads at a revision; check the report itself");
  for (const checker::Omission& omission : notes.omissions) warn("the output lacks " + to_string(omission));
  if (!notes.question_if_invalid.empty())
    warn("writes that reported `false` are written as failed; if they may have timed out, declare that with --field");
}

// Reads JSON Lines once before anything is written, because a field that needs a mapping may first occur in the last
// line.
std::unique_ptr<checker::HistoryStream> open_input(const ConvertFlags& flags, checker::ByteSource& bytes) {
  const auto open = [&](checker::Reading reading) {
    return checker::open_history(bytes, shown_name(flags.from), *checker::keyed_named(flags.keyed),
                                 field_mappings(flags.fields), {}, reading);
  };
  try {
    auto history = open(checker::Reading::by_format);
    if (history->format().starts_with("JSON Lines")) history->statistics();
    return history;
  } catch (const checker::NeedsMapping&) {
    return open(checker::Reading::as_log);
  }
}

int convert_by_key(const ConvertFlags& flags, checker::HistoryStream& history) {
  if (!flags.format.empty() && flags.format != "edn") {
    throw ConfigError(fmt::format("--by-key writes EDN, not {}; remove --to", flags.format));
  }
  KeyFiles files(flags.to);
  history.for_each([&](const Event& event) {
    files.write(event);
    return true;
  });
  files.finish();
  for (const std::string& warning : history.warnings()) os::log_warning("{}", warning);
  if (files.keys() == 0) {
    throw ConfigError(fmt::format("{}: no operation has a key, so the history cannot be split; remove --by-key",
                                  shown_name(flags.from)));
  }
  fmt::print(stderr, "converted {} {} from {}, one file per key in {}\n", files.keys(),
             files.keys() == 1 ? "key" : "keys", history.format(), flags.to);
  return static_cast<int>(ExitCode::valid);
}

int convert(const ConvertFlags& flags) {
  const WrittenFormat format = flags.by_key ? WrittenFormat::edn : format_of(flags);
  must_exist(flags.from);
  refuse_same_file(flags);
  const auto bytes = open_bytes(flags.from);
  const auto history = open_input(flags, *bytes);
  warn_about_lost_notes(history->notes(), shown_name(flags.from));
  if (flags.by_key) return convert_by_key(flags, *history);
  const auto sink = open_sink(flags.to);
  const auto writer = checker::make_history_writer(format, *sink, history->nil_reads_say_nothing());
  std::size_t events = 0, reads_of_nil = 0;
  history->for_each([&](const Event& event) {
    writer->write(event);
    ++events;
    if (event.type == checker::EventType::ok && event.f == "read" && event.value.is_nil()) ++reads_of_nil;
    return true;
  });
  writer->finish();
  for (const std::string& warning : history->warnings()) os::log_warning("{}", warning);
  if (format == WrittenFormat::json_lines && history->nil_reads_say_nothing() && reads_of_nil > 0) {
    os::log_warning(
        "{}: reads of nil ({} here) can mean an unknown value in {}, but are checked in JSON "
        "Lines; convert to binary to keep their meaning",
        shown_name(flags.from), reads_of_nil, history->format());
  }
  fmt::print(stderr, "converted {} from {}\n", checker::quantity(events, "event"), history->format());
  return static_cast<int>(ExitCode::valid);
}

}  // namespace

Action declare_convert(CLI::App& app) {
  auto flags = std::make_shared<ConvertFlags>();
  app.add_option("FROM", flags->from,
                 "Input history in any supported format (plain, gzip or zstd; - for standard input)")
      ->required();
  app.add_option("TO", flags->to, "Output file, compressed if the name ends in .gz or .zst (- for standard output)")
      ->required();
  app.add_option("--to", flags->format, "Output format (default: inferred from the extension .jsonl, .ordh or .edn)")
      ->check(one_of({"json-lines", "binary", "edn"}));
  app.add_option("--keyed", flags->keyed,
                 "Whether values are [key value] tuples, as in Jepsen's independent tests. auto assumes tuples if "
                 "reads are invoked with [key nil]")
      ->check(one_of({"auto", "tuples", "no"}))
      ->capture_default_str();
  app.add_option("--field", flags->fields,
                 "Declare the role of a field in another program's log, as for `ordeal check`")
      ->allow_extra_args(false)
      ->type_name("ROLE=FIELD");
  app.add_flag("--by-key", flags->by_key, "Treat TO as a directory and write one EDN file per key, for Knossos");
  app.footer(
      "The binary format (.ordh) is the fastest to read. EDN output has one map per line, as in Jepsen,\n"
      "and stores keys in the value as [key value]. Jepsen's independent checker needs these as tuples:\n"
      "  (if (:independent op) (update op :value #(apply jepsen.independent/tuple %)) op)\n\n"
      "Example: ordeal convert store/latest/history.jsonl history.ordh.zst\n"
      "         zcat history.jsonl.gz | ordeal convert - - --to edn > history.edn\n"
      "         ordeal convert history.jsonl keys --by-key && java -jar knossos.jar keys/*.edn\n\n"
      "Exit codes:\n"
      "  0    The output was written\n"
      "  254  Usage error or malformed history\n"
      "  255  Harness failure");
  return [flags] { return convert(*flags); };
}

}  // namespace ordeal::harness
