// Decides packet by packet what one fault does to one directed link. Pure; one thread at a time.
//
// How often: with a correlation of 75 %, a packet shares the fate of the previous one in 75 of 100 cases, and is drawn
// anew in the others. So losses come in bursts (here at least 4 packets on average), but still `percent` of all packets
// are lost. How long: delays follow a correlated normal variable that is transformed into the wanted distribution.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <random>

#include "nemesis/plan/faults/packets.h"

namespace ordeal::nemesis {

// What happens to one packet.
struct PacketFate {
  bool lost = false;
  bool twice = false;
  bool broken = false;           // a bit of the payload is flipped
  bool mended = false;           // and the checksum is corrected, so that the program receives it
  bool ends_connection = false;  // its receiver gets a reset instead of the packet
  bool resets_sender = false;    // its sender gets a reset, too
  std::chrono::nanoseconds hold{0};
};

// The properties of a packet that matter here.
struct PacketTraits {
  std::size_t bytes = 0;
  bool has_payload = false;
  bool tcp = false, opens = false;  // `opens`: it is the first packet of a connection
  std::uint32_t connection = 0;     // made of its two ports
};

// What was observed on one link; numbers of packets.
struct LinkCounts {
  std::int64_t seen = 0;             // arrived in the queue
  std::int64_t delayed = 0;          // released later than they arrived
  std::int64_t lost = 0;             // never released
  std::int64_t duplicated = 0;       // sent a second time
  std::int64_t overtaken = 0;        // released after a packet that had arrived later
  std::int64_t corrupted = 0;        // released with a flipped bit
  std::int64_t resets = 0;           // replaced by a reset for the receiver, or answered by one for the sender
  std::chrono::nanoseconds held{0};  // the sum of all delays
};

class Impairment {
 public:
  Impairment(const Packets& fault, std::uint64_t seed) : fault_(fault), random_(seed) {}

  // For a packet that arrives at `now`, measured from any fixed moment.
  PacketFate next(std::chrono::nanoseconds now, const PacketTraits& packet);

  LinkCounts counts;  // updated by PacketDelays, which carries out the decisions

 private:
  bool chosen();
  std::chrono::nanoseconds delay();
  // Since when the connection has been old enough to be struck; nullopt: it is not yet.
  std::optional<std::chrono::nanoseconds> struck_since(std::chrono::nanoseconds now, const PacketTraits& packet);
  PacketFate reset(std::chrono::nanoseconds now, const PacketTraits& packet);
  PacketFate come_late(std::chrono::nanoseconds now, const PacketTraits& packet);
  PacketFate through_narrow_link(std::chrono::nanoseconds now, std::size_t bytes);

  struct Connection {
    std::optional<std::chrono::nanoseconds> opened, struck;
  };

  Packets fault_;
  std::map<std::uint32_t, Connection> connections_;
  std::mt19937_64 random_;
  bool last_ = false, drawn_ = false;
  double wave_ = 0;                      // a correlated standard normal variable
  std::chrono::nanoseconds free_at_{0};  // for a narrow link: when everything that waits has passed
};

}  // namespace ordeal::nemesis
