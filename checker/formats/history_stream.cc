#include "checker/formats/history_stream.h"

#include <algorithm>
#include <utility>

#include "checker/formats/binary_stream.h"
#include "checker/formats/foreign_history.h"
#include "checker/formats/held_history.h"
#include "checker/formats/json_lines.h"
#include "checker/formats/json_lines_stream.h"
#include "checker/formats/keyed_values.h"
#include "checker/formats/text_format.h"

namespace ordeal::checker {
namespace {

// A history in a format that cannot be read in pieces, so it is read as a whole.
class HeldHistory final : public HistoryStream {
 public:
  explicit HeldHistory(HistoryFile file) : file_(std::move(file)), source_(file_.events) {}

  const std::string& format() const override { return file_.format; }
  bool nil_reads_say_nothing() const override { return file_.nil_reads_say_nothing; }
  std::span<const CompactEvent> next() override { return source_.next(); }
  void rewind() override {
    source_.rewind();
    at_ = 0;
  }
  const Vocabulary& vocabulary() const override { return source_.vocabulary(); }
  Vocabulary& vocabulary() override { return source_.vocabulary(); }
  std::vector<std::string> warnings() const override { return file_.warnings; }

  std::optional<Event> next_in_full() override {
    return at_ < file_.events.size() ? std::optional(file_.events[at_++]) : std::nullopt;
  }

 private:
  HistoryFile file_;
  HistorySource source_;
  std::size_t at_ = 0;  // position of next_in_full()
};

// The first `size` bytes; fewer only if there are no more.
std::string read_head(ByteSource& bytes, std::size_t size) {
  std::string head(size, '\0');
  std::size_t filled = 0;
  while (filled < size) {
    const std::size_t more = bytes.read({head.data() + filled, size - filled});
    if (more == 0) break;
    filled += more;
  }
  head.resize(filled);
  return head;
}

std::string read_all(ByteSource& bytes) {
  std::string text;
  constexpr std::size_t piece = std::size_t{256} << 10;
  while (true) {
    const std::size_t size = text.size();
    if (text.capacity() - size < piece) text.reserve(std::max(2 * size, size + piece));
    text.resize(size + piece);
    const std::size_t more = bytes.read({text.data() + size, piece});
    text.resize(size + more);
    if (more == 0) return text;
  }
}

std::unique_ptr<HistoryStream> open_text(std::string_view head, ByteSource& bytes, const std::string& file_name) {
  if (text_format(head, file_name) != TextFormat::json_lines) {
    const std::string text = read_all(bytes);
    HistoryFile file = read_history(text, file_name);
    if (!file.events.empty() || text.empty()) return held(std::move(file));
    std::optional<HistoryFile> other = read_foreign_history(text, file_name);  // such as JSON behind a logger's words
    return held(std::move(other ? *other : file));
  }
  // Throws if these lines are those of another program.
  std::string_view lines_in_head = head.substr(0, head.size() < judged_bytes ? head.size() : head.rfind('\n') + 1);
  if (lines_in_head.starts_with(byte_order_mark)) lines_in_head.remove_prefix(byte_order_mark.size());
  read_json_lines(lines_in_head, file_name);
  auto lines = std::make_unique<JsonLinesStream>(bytes, file_name);
  if (auto warning = code_page_warning(head, file_name)) lines->warn(std::move(*warning));
  return lines;
}

std::unique_ptr<HistoryStream> open_as_it_stands(ByteSource& bytes, const std::string& file_name) {
  const std::string head = read_head(bytes, judged_bytes);
  bytes.rewind();
  constexpr std::string_view family = binary::magic.substr(0, binary::magic.size() - 1);
  if (head.starts_with(family)) return std::make_unique<BinaryStream>(bytes, file_name);
  try {
    return open_text(head, bytes, file_name);
  } catch (const FormatError&) {
    bytes.rewind();
    std::optional<HistoryFile> file = read_foreign_history(read_all(bytes), file_name);
    if (!file) throw;
    return held(std::move(*file));
  }
}

}  // namespace

std::unique_ptr<HistoryStream> held(HistoryFile file) {
  return std::make_unique<HeldHistory>(std::move(file));
}

HistoryFile read_in_full(HistoryStream& history) {
  HistoryFile file{.events = {}, .format = history.format(), .nil_reads_say_nothing = history.nil_reads_say_nothing()};
  history.for_each([&](const Event& event) {
    file.events.push_back(event);
    return true;
  });
  return file;
}

void HistoryStream::for_each(const std::function<bool(const Event&)>& visit) {
  rewind_in_full();
  for (auto event = next_in_full(); event && visit(*event); event = next_in_full()) {
  }
  rewind();
}

History HistoryStream::fetch(const std::function<bool(const CompactEvent&)>& wanted, std::uint64_t last) {
  History out;
  for_each([&](const Event& event) {
    if (event.index > last) return false;
    if (event.process != nemesis_process && wanted(compact(event, vocabulary()))) out.push_back(event);
    return true;
  });
  return out;
}

std::optional<Keyed> keyed_named(std::string_view name) {
  if (name == "no") return Keyed::no;
  if (name == "tuples") return Keyed::tuples;
  if (name == "auto") return Keyed::automatic;
  return std::nullopt;
}

std::unique_ptr<HistoryStream> open_history(ByteSource& bytes, const std::string& file_name, Keyed keyed) {
  std::unique_ptr<HistoryStream> history = open_as_it_stands(bytes, file_name);
  if (keyed == Keyed::no) return history;
  ValueForm form = value_form(*history);
  form.has_keys = form.has_keys || keyed == Keyed::tuples;
  return form.has_keys || form.has_versions ? with_keys(std::move(history), form, file_name) : std::move(history);
}

}  // namespace ordeal::checker
