// Reads a source and works on its events at the same time, if the check may use several threads.  One thread at a time.
//
//   Rounds rounds(source, options);                               with two threads:
//   while (rounds.next({stream, collect}).count > 0) look();        read 1, 2
//                                                                   read 3, prepare 2, stream 1, collect 1   look
//                                                                   read 4, prepare 3, stream 2, collect 2   look ...
//
// However many threads there are, each work sees all events once and in order, and never runs twice at the same time.
// Exceptions are those that a single thread would have thrown. Between rounds nothing runs. In memory are the events of
// three rounds; without threads the source's own batches are passed on as they come.
//
// What all works of a round need can be prepared once before it; then they need not look at the events.

#pragma once

#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <initializer_list>
#include <span>
#include <vector>

#include "checker/event_source.h"
#include "checker/linearizable.h"

namespace ordeal::checker {

// Prepares the events of a round for the works. It has two sides: while works look at one, the other is prepared, by
// one thread at a time and in order.
class Preparation {
 public:
  virtual ~Preparation() = default;
  virtual void begin(std::size_t side) = 0;  // clears that side, which no work looks at any more
  virtual void add(std::span<const CompactEvent> events, std::size_t side) = 0;
};

class Rounds {
 public:
  // Reads on from where the source stands. Until the last round, or the end of this object, nothing else may use the
  // source or add to its vocabulary. Events that were read ahead and not passed on by then are lost.
  Rounds(EventSource& source, const LinearizableOptions& options, Preparation* preparation = nullptr);

  struct Round {
    std::span<const CompactEvent> events = {};  // valid until the next round
    std::size_t count = 0;                      // number of events; 0: the end, and the works were not called
    std::uint64_t last = 0;                     // Event::index of the last one
    std::size_t side = 0;                       // which side of the preparation belongs to this round
  };
  // Passes the next events to each of `works`. These must not share anything that changes, except as Vocabulary allows.
  // If several throw, the exception of the first one counts. Put the slowest work first.
  using Work = std::function<void(const Round&)>;
  Round next(std::span<const Work> works);
  Round next(std::initializer_list<Work> works) { return next(std::span<const Work>(works)); }

  std::size_t bytes() const {
    return (now_.room.capacity() + next_.room.capacity() + ahead_.room.capacity()) * sizeof(CompactEvent);
  }

 private:
  struct Piece {
    std::vector<CompactEvent> room;
    std::size_t count = 0;       // the number of events in `room`
    Round round;                 // valid once the piece was prepared
    std::exception_ptr failure;  // thrown after these events
    bool last = false;           // nothing comes after this piece

    bool is_end() const { return last || failure; }
    void end_as(const Piece& before) {
      count = 0;
      round = {};
      failure = before.failure;
      last = before.last;
    }
  };
  Round next_batch(std::span<const Work> works);
  void read(Piece& piece);
  void prepare(Piece& piece, std::size_t side);
  void work(std::span<const Work> works);

  EventSource& source_;
  const LinearizableOptions& options_;
  bool has_threads_;
  Preparation* preparation_;
  bool begun_ = false;
  Piece now_, next_, ahead_;  // the works look at it; it is being prepared; it is being read
};

}  // namespace ordeal::checker
