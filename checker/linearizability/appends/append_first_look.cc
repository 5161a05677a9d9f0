#include "checker/linearizability/appends/append_first_look.h"

#include <array>
#include <cstddef>

#include "checker/linearizability/appends/append_eras.h"

namespace ordeal::checker {
namespace {

using Answer = OrderResult::Answer;

// Whether no operations overlap and every outcome is known.
bool is_a_sequence(const OrderQuestion& question) {
  std::uint32_t last_return = 0;
  for (const KeyOperation& operation : question.key.operations) {
    if (operation.called >= question.cut) break;
    if (operation.kind == KeyOperation::Kind::nothing) continue;
    if (operation.called < last_return || operation.returned >= question.cut) return false;
    const bool is_known = operation.kind == KeyOperation::Kind::needs || operation.kind == KeyOperation::Kind::makes;
    if (!is_known && operation.kind != KeyOperation::Kind::argument) return false;
    last_return = operation.returned;
  }
  return true;
}

// For such a history there is only one order, and one pass along it decides.
class Sequence {
 public:
  explicit Sequence(const OrderQuestion& question) : question_(question) {}

  OrderResult run() {
    known_ = text_of(question_.vocabulary, question_.initial);
    for (const KeyOperation& operation : question_.key.operations) {
      if (operation.called >= question_.cut) break;
      if (operation.kind == KeyOperation::Kind::argument) {
        if (appended_ == most) return {};
        pieces_[appended_++] = text_of(question_.vocabulary, operation.value);
      } else if (operation.kind != KeyOperation::Kind::nothing) {
        const std::string_view text = text_of(question_.vocabulary, operation.value);
        if (operation.kind == KeyOperation::Kind::needs && !holds(text)) return {.answer = Answer::not_linearizable};
        known_ = text;
        appended_ = 0;
      }
    }
    return {.answer = Answer::linearizable};
  }

 private:
  // Whether the text is the last known one, followed by what was appended since.
  bool holds(std::string_view text) const {
    if (!text.starts_with(known_)) return false;
    text.remove_prefix(known_.size());
    for (std::size_t i = 0; i < appended_; ++i) {
      if (!text.starts_with(pieces_[i])) return false;
      text.remove_prefix(pieces_[i].size());
    }
    return text.empty();
  }

  static constexpr std::size_t most = 64;  // appends between two reads

  const OrderQuestion& question_;
  std::string_view known_;  // the text at the last read or put
  std::size_t appended_ = 0;
  std::string_view pieces_[most];
};

// For all other histories: takes reads apart by trying appends and puts in the order of their calls.
class InCallOrder {
 public:
  explicit InCallOrder(const OrderQuestion& question)
      : question_(question), appends_(&memory_), puts_(&memory_), reads_(&memory_), zones_(&memory_) {}

  // True: a linearization was found.
  bool run() {
    if (!collect() || !give_reads_to_puts()) return false;
    if (!std::is_sorted(reads_.begin(), reads_.end())) std::sort(reads_.begin(), reads_.end());
    for (auto read = reads_.begin(); read != reads_.end();) {
      const auto end = std::find_if(read, reads_.end(), [&](const Read& other) { return other.put != read->put; });
      if (!take_apart({read, end})) return false;
      read = end;
    }
    add_unseen(appends_);
    add_unseen(puts_);
    return can_be_ordered(zones_);
  }

 private:
  struct Write {
    std::string_view text;
    Span span;
    bool seen = false;
    // How often an indeterminate append did not fit. Most are never seen, and would be tried for every later piece.
    std::uint8_t passed_over = 0;
  };
  static constexpr std::uint8_t most_passed_over = 16;
  struct Read {
    std::string_view text;
    Span span;
    std::size_t put = 0;  // the put that the text began with, as an index into puts_ plus 1; 0: the initial value

    bool operator<(const Read& other) const {
      return put != other.put ? put < other.put : text.size() < other.text.size();
    }
  };

  bool collect();
  bool give_reads_to_puts();
  bool take_apart(std::span<const Read> reads);
  Write* next_piece(std::string_view rest, std::int64_t last_call, std::int64_t limit);
  // Whether the append cannot be the next piece of a block whose latest call so far is `last_call`.
  static bool is_past(const Write& append, std::int64_t last_call) {
    return append.seen || append.span.returned < last_call || append.passed_over == most_passed_over;
  }
  std::size_t first_left(std::size_t from, std::int64_t last_call) const {
    while (from < appends_.size() && is_past(appends_[from], last_call)) ++from;
    return from;
  }
  bool look() { return looks_left_ > 0 && --looks_left_ > 0; }

  void add_unseen(const std::pmr::vector<Write>& writes) {
    for (const Write& write : writes) {
      if (write.seen || write.span.returned == Span::never) continue;
      zones_.push_back({.first_return = write.span.returned, .last_call = write.span.called});
    }
  }

  const OrderQuestion& question_;
  std::array<std::byte, 16'384> first_memory_;  // enough for a key with a hundred operations
  std::pmr::monotonic_buffer_resource memory_{first_memory_.data(), first_memory_.size()};
  std::pmr::vector<Write> appends_, puts_;  // in the order of their calls
  std::pmr::vector<Read> reads_;
  std::pmr::vector<Zone> zones_;
  std::size_t left_ = 0;           // the first append that may still be a piece of this block or of a later one
  std::size_t left_of_block_ = 0;  // the first append that may still be a piece of this block
  std::size_t looks_left_ = 0;
};

// False: there is an operation that is no append, put or read.
bool InCallOrder::collect() {
  const GrowingArray<KeyOperation>& operations = question_.key.operations;
  appends_.reserve(operations.size());
  reads_.reserve(operations.size());
  looks_left_ = 64 + 16 * operations.size();
  for (const KeyOperation& operation : operations) {
    if (operation.called >= question_.cut) break;
    if (operation.kind == KeyOperation::Kind::nothing) continue;
    const bool open = operation.returned >= question_.cut || operation.returned == KeyOperation::forever;
    const Span span{.called = operation.called, .returned = open ? Span::never : operation.returned};
    const std::string_view text = text_of(question_.vocabulary, operation.value);
    if (operation.kind == KeyOperation::Kind::needs) {
      if (!open) reads_.push_back({.text = text, .span = span});
    } else if (operation.kind == KeyOperation::Kind::makes) {
      puts_.push_back({.text = text, .span = span});
    } else if (operation.kind != KeyOperation::Kind::argument) {
      return false;
    } else if (!text.empty()) {  // appending "" changes nothing and says nothing
      appends_.push_back({.text = text, .span = span});
    }
  }
  return true;
}

// Assigns each read to the last put in time that its text may have begun with. False: gave up after too many attempts.
bool InCallOrder::give_reads_to_puts() {
  if (puts_.empty()) return true;
  for (Read& read : reads_) {
    const auto later = std::partition_point(puts_.begin(), puts_.end(),
                                            [&](const Write& put) { return put.span.called < read.span.returned; });
    read.put = static_cast<std::size_t>(later - puts_.begin());
    while (read.put > 0 && !read.text.starts_with(puts_[read.put - 1].text)) {
      if (!look()) return false;
      --read.put;
    }
  }
  return true;
}

// Finds an append that the rest of a text begins with. It must have been called before `limit`, and not have returned
// before `last_call`, the latest call in the block so far. nullptr: none, or gave up after too many attempts.
InCallOrder::Write* InCallOrder::next_piece(std::string_view rest, std::int64_t last_call, std::int64_t limit) {
  left_of_block_ = first_left(left_of_block_, last_call);
  for (std::size_t i = left_of_block_; i < appends_.size() && appends_[i].span.called < limit && look(); ++i) {
    Write& append = appends_[i];
    if (is_past(append, last_call)) continue;
    if (rest.starts_with(append.text)) return &append;
    if (append.span.returned == Span::never) ++append.passed_over;
  }
  return nullptr;
}

// Makes a block of the reads that began with the same put; they are sorted by length. False: they contradict each other
// or an earlier guess.
bool InCallOrder::take_apart(std::span<const Read> reads) {
  const std::string_view longest = reads.back().text;
  std::string_view source = text_of(question_.vocabulary, question_.initial);
  Zone zone{.first_return = Span::before_all, .last_call = Span::before_all};
  if (const std::size_t put = reads.front().put; put > 0) {
    puts_[put - 1].seen = true;
    source = puts_[put - 1].text;
    zone = {.first_return = puts_[put - 1].span.returned, .last_call = puts_[put - 1].span.called};
  }
  left_ = left_of_block_ = first_left(left_, zone.last_call);
  if (!longest.starts_with(source)) return false;
  std::size_t at = source.size();
  for (auto read = reads.begin();;) {
    AppendStage stage;
    for (; read != reads.end() && read->text.size() == at; ++read) {
      if (!longest.starts_with(read->text)) return false;
      stage.add(read->span);
    }
    if (!zone.follows(stage)) return false;
    if (read == reads.end()) break;
    if (read->text.size() < at) return false;  // it ends within a piece
    Write* const append = next_piece(longest.substr(at), zone.last_call, read->span.returned);
    if (append == nullptr) return false;
    append->seen = true;
    if (!zone.follows({.last_call = append->span.called, .first_return = append->span.returned})) return false;
    at += append->text.size();
  }
  zones_.push_back(zone);
  return true;
}

}  // namespace

OrderResult append_first_look(const OrderQuestion& question) {
  if (question.model.name != ModelName::kv_append) return {};
  if (is_a_sequence(question)) {
    const OrderResult in_sequence = Sequence(question).run();
    if (in_sequence.answer != Answer::not_applicable) return in_sequence;
  }
  if (InCallOrder(question).run()) return {.answer = Answer::linearizable};
  return {.why = "the first pass found no order"};
}

}  // namespace ordeal::checker
