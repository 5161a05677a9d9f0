// Packets that come late, twice, broken, in another order, or never. Plain values; any thread.

#pragma once

#include <vector>

#include "nemesis/plan/aim.h"
#include "nemesis/plan/cluster_view.h"
#include "nemesis/plan/description.h"
#include "nemesis/plan/draw.h"
#include "nemesis/plan/links.h"
#include "nemesis/plan/range.h"

namespace ordeal::nemesis {

enum class PacketKind : std::uint8_t {
  delay,            // every packet is delayed
  loss,             // some packets are lost
  duplicate,        // some packets arrive twice
  reorder,          // some packets overtake earlier ones, which are delayed
  corrupt,          // a bit is flipped; the receiving kernel notices that and drops the packet
  corrupt_payload,  // a bit of the payload is flipped and the checksum corrected, so that the program receives it
  rate,             // little bandwidth, with a queue in front
  reset,            // connections are reset, at both ends
  late,             // the data of a connection arrives only after that of the sender's next connection
};
const Words<PacketKind>& words(PacketKind);

// Which of the directed links are affected.
enum class LinkChoice : std::uint8_t { all, one_link, one_node, leader, from_leader, to_leader, random };
const Words<LinkChoice>& words(LinkChoice);

enum class Distribution : std::uint8_t { normal, uniform, pareto };
const Words<Distribution>& words(Distribution);

// Each kind uses some of these and ignores the rest.
struct PacketSettings {
  std::chrono::nanoseconds delay = std::chrono::milliseconds(50);
  std::chrono::nanoseconds jitter = std::chrono::milliseconds(10);
  Distribution distribution = Distribution::normal;
  int delay_correlation = 25;  // percent: how much the delay of a packet resembles that of the one before it
  int percent = 20;            // how many of the packets are lost, duplicated, ...
  int correlation = 75;        // percent: how often the fate of a packet is that of the one before it
  int kbit = 1000;             // a second
  // For `reset`: the age at which a connection is reset. For `late`: how long the data of a connection is held up.
  std::chrono::nanoseconds period = std::chrono::milliseconds(500);
  bool operator==(const PacketSettings&) const = default;
};

struct Packets {
  using Spec = struct PacketsSpec;
  static constexpr std::string_view name = "packets";
  static constexpr std::string_view description =
      "Delay, drop, duplicate, reorder, corrupt or throttle packets, or reset connections";
  static constexpr std::string_view colour = "blue";
  static constexpr Effect effect = Effect::degraded;
  static constexpr std::string_view area = "links";
  static constexpr bool strikes_frozen = true;
  static constexpr Mechanism needs = Mechanism::packets;

  PacketKind kind = PacketKind::delay;
  LinkChoice links = LinkChoice::all;
  Scope scope = Scope::all;
  PacketSettings settings{};
  bool operator==(const Packets&) const = default;

  Aim aim(const ClusterView& view, std::uint64_t draw) const;
};

struct PacketsSpec {  // every kind is equally likely with every choice of links
  using Fault = Packets;

  std::vector<PacketKind> kinds{PacketKind::delay,   PacketKind::loss, PacketKind::duplicate, PacketKind::reorder,
                                PacketKind::corrupt, PacketKind::rate, PacketKind::reset,     PacketKind::late};
  std::vector<LinkChoice> links{LinkChoice::all, LinkChoice::one_node, LinkChoice::leader};
  Scope scope = Scope::all;
  PacketSettings settings{};
  bool operator==(const PacketsSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice({.name = "kinds",
                     .in_schedule = "kind",
                     .noun = "kind of packet fault",
                     .example = "[delay, loss]",
                     .help = "Kinds of packet fault to choose from"},
                    &PacketsSpec::kinds, &Packets::kind);
    settings.choice({.name = "links", .noun = "link selector", .example = "[all, leader]", .help = "Links to affect"},
                    &PacketsSpec::links, &Packets::links);
    settings.same({.name = "scope", .help = "Traffic to affect"}, &PacketsSpec::scope, &Packets::scope);
    // Entry and fault have the same settings.
    const auto same = [&](const About& about, auto setting) {
      const auto of = [setting](auto& one) -> auto& { return one.settings.*setting; };
      settings.same(about, of, of);
    };
    same({.name = "delay", .help = "Added latency, for the kinds delay and reorder"}, &PacketSettings::delay);
    same({.name = "jitter", .help = "Variation of the latency, for the kind delay", .least = 0},
         &PacketSettings::jitter);
    same({.name = "distribution", .help = "Distribution of the latency, for the kind delay"},
         &PacketSettings::distribution);
    same({.name = "delay-correlation",
          .help = "Correlation between the delays of consecutive packets, in percent",
          .least = 0,
          .most = 99},
         &PacketSettings::delay_correlation);
    same({.name = "percent",
          .help = "Percentage of packets that are dropped, duplicated, reordered or corrupted",
          .most = 100},
         &PacketSettings::percent);
    same({.name = "correlation",
          .help = "Probability that a packet is treated like the previous packet, in percent",
          .least = 0,
          .most = 99},
         &PacketSettings::correlation);
    same({.name = "kbit", .help = "Bandwidth in kbit/s, for the kind rate", .most = 100'000'000},
         &PacketSettings::kbit);  // 100 Gbit/s
    same({.name = "period", .help = "Maximum connection age for the kind reset; hold time for the kind late"},
         &PacketSettings::period);
  }
  std::vector<Packets> choices() const;
  bool fit(const ClusterView& view);
  std::vector<Demand> demands() const { return demands_of(scope); }
  static PacketsSpec widest(const RunSize&) { return {.links = values_of<LinkChoice>()}; }
  std::optional<DurationRange> vary(Draw& draw);
  // Fits the times that vary() has drawn to a target whose election timeout is known; none gets longer than `longest`.
  void scale(std::chrono::nanoseconds election_timeout, std::chrono::nanoseconds longest);
};

}  // namespace ordeal::nemesis
