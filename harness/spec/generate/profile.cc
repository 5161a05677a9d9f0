#include "harness/spec/generate/profile.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "harness/spec/plan/consistency_section.h"
#include "harness/spec/plan/open_choices.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t mebibyte = 1 << 20, most_entries = 16'384;

struct Focus : Case {
  Activity activity;
};
// In the order of Activity.
constexpr Focus focuses[]{
    {{"replication"}, Activity::replication},
    {{"election"}, Activity::election},
    {{"catch-up"}, Activity::catch_up},
    {{"membership-change", Case::members}, Activity::membership_change},
    {{"snapshot-save"}, Activity::snapshot_save},
    {{"leadership-transfer", Case::transfer}, Activity::leadership_transfer},
    {{"truncation"}, Activity::truncation},
    {{"restart", Case::kills}, Activity::restart},
    {{"snapshot-transfer"}, Activity::snapshot_transfer},
    {{"action", Case::actions}, Activity::action},
};

class ProfileChooser {
 public:
  ProfileChooser(Activity focus, const Capabilities& capabilities, nemesis::Draw& random)
      : capabilities_(capabilities), random_(random) {
    profile_.focus = focus;
    settings_ = script::scenario_settings();
    settings_.name = "random";
    settings_.target = capabilities.target.name;
    settings_.seed = random.next_seed();
  }

  Profile choose() && {
    choose_cluster(/*changes_often=*/false);
    choose_data();
    choose_faults();
    choose_knobs();
    choose_timing(scale_.batch_bytes + scale_.pending_bytes > mebibyte ||
                  (focuses_on({election, leadership_transfer}) ? !one_in(4) : one_in(4)));
    choose_load();
    choose_age();
    return std::move(profile_);
  }

  Profile choose(const ThemeSettings& theme) && {
    const int nodes = theme.nodes > 0 ? theme.nodes : random_.one_of(std::array{3, 3, 4, 5, 5});
    settings_.nodes = nearest_size(target_, nodes);
    scale_ = {.entries = 64, .episodes = theme.episodes};
    if (theme.has_large_values) scale_.value_bytes = scale_.batch_bytes = scale_.state_bytes = max_value_bytes(target_);
    profile_.failures = {Failure::partition};
    include(profile_.failures, Failure::kill, 1, {nemesis::KillSpec{}});
    profile_.degradations = {Degradation::delay};
    profile_.has_disk_faults = one_in(4) && capabilities_.can({nemesis::PowerFailureSpec{}});
    choose_features(/*keeps_defaults=*/!theme.disables_pre_vote && one_in(2));
    if (theme.disables_pre_vote) set_knob_if_defined("elections", "without-pre-vote");
    choose_timing(/*is_slow=*/true);
    choose_load();
    return std::move(profile_);
  }

  Profile choose(const OperationSettings& operation) && {
    using enum OperationSettings::Load;
    settings_.nodes = nearest_size(target_, operation.nodes);
    if (capabilities_.can(nemesis::Ability::members))
      settings_.spares = std::min(2, max_spares(target_, settings_.nodes));
    profile_.changes_members = settings_.spares > 0;
    scale_.entries = 64;
    choose_faults();
    profile_.has_clock_faults = false;  // few nodes are taken out, and one that is down reads no clock
    include(profile_.failures, Failure::stop, 2, {nemesis::StopSpec{}});
    if (operation.load == leases) include(profile_.failures, Failure::pause, 6, {nemesis::PauseSpec{}});
    choose_features(/*keeps_defaults=*/true);
    if (one_in(2)) set_knob_if_defined("snapshots", "often");
    if (one_in(4)) set_knob_if_defined("snapshots", "always");
    choose_timing(/*is_slow=*/true);
    choose_load(/*draws_workload=*/operation.load == any);
    if (operation.load == leases) use_workload(workloads::LeaseSpec());
    return std::move(profile_);
  }

  Profile choose_for_storm() && {
    choose_cluster(/*changes_often=*/true);
    scale_ = {.entries = log_uniform(random_, 8, 32), .episodes = focuses_on({snapshot_transfer}) ? 2U : 3U};
    if (focuses_on({snapshot_transfer})) choose_state_of_several_messages();
    choose_faults();
    choose_knobs();
    choose_timing(/*is_slow=*/true);
    choose_load();
    return std::move(profile_);
  }

  Profile choose_for_storage() && {
    const bool installs = focuses_on({snapshot_transfer});
    settings_.nodes =
        nearest_size(target_, installs || focuses_on({election}) || !one_in(focuses_on({action}) ? 2 : 3) ? 3 : 1);
    profile_.failures = {Failure::kill};
    if (installs && one_in(3)) include(profile_.failures, Failure::disk_error, 1, {nemesis::IoErrorSpec{}});
    if (!one_in(4)) include(profile_.failures, Failure::power_failure, 1, {nemesis::PowerFailureSpec{}});
    include(profile_.degradations, Degradation::slow_disk, 1, {nemesis::SlowDiskSpec{}});
    profile_.has_disk_faults = capabilities_.can({nemesis::PowerFailureSpec{}});
    choose_features(/*keeps_defaults=*/false);
    for (const auto& [knob, choice] :
         draw_knobs(target_.knobs, random_)) {  // Unusual settings make rare work frequent.
      if (settings_.knobs[knob] == "usual") settings_.knobs[knob] = choice;
    }
    // An action that is repeated has little left to do, so a crash meets each of its phases.
    if (focuses_on({action}) && !one_in(4)) profile_.action = random_.below(target_.actions.size());
    settings_.knobs.erase("snapshots");
    if (focuses_on({snapshot_save, snapshot_transfer})) set_knob_if_defined("snapshots", "often");
    if (focuses_on({snapshot_save})) set_knob_if_defined("snapshots", "always");
    choose_timing(/*is_slow=*/false);
    choose_load(/*draws_workload=*/!focuses_on({action}));  // The load of those runs is mostly paused.
    settings_.rate = std::max(settings_.rate, profile_.pace.limit_rate(64));
    if (focuses_on({action, snapshot_transfer}) && (installs ? !one_in(4) : one_in(2))) prefer_watchers();
    const Volume volume = volume_of(target_, installs ? snapshot_install_activity : log_rollover_activity);
    profile_.rolls_log_over = focuses_on({replication}) && volume.writes > 0 && one_in(is_cheap(volume) ? 2 : 6);
    const double episodes = focuses_on({election, restart})         ? 6
                            : !installs && !profile_.rolls_log_over ? 16
                            : is_cheap(volume)                      ? 4
                                                                    : 2;
    if (installs && is_cheap(volume) && !one_in(3)) set_knob_if_defined("snapshots", "always");
    scale_.episodes = static_cast<std::uint64_t>(std::ceil(episodes / profile_.pace.slowdown));
    return std::move(profile_);
  }

  Profile choose_for_sweep() && {
    profile_.interrupts = false;
    profile_.keeps_suspect = true;
    settings_.nodes = nearest_size(target_, 3);
    if (focuses_on({membership_change})) settings_.spares = std::min(1, max_spares(target_, settings_.nodes));
    scale_.entries = 16;
    // After a partition, the entries that wait in a connection would make a rejection or a snapshot unnecessary.
    const bool kills = focuses_on({restart, catch_up, snapshot_transfer}) && capabilities_.can({nemesis::KillSpec{}});
    profile_.failures = {kills ? Failure::kill : Failure::partition};
    if (focuses_on({snapshot_save, snapshot_transfer, restart})) set_knob_if_defined("snapshots", "often");
    if (focuses_on({snapshot_save, restart})) set_knob_if_defined("snapshots", "always");
    enable_features();
    choose_timing(/*is_slow=*/true);
    profile_.read_modes = read_modes_of(workloads::RegisterSpec{.read = "any"}, target_.client);
    return std::move(profile_);
  }

 private:
  using enum Activity;

  bool one_in(std::uint64_t n) { return random_.below(n) == 0; }
  bool focuses_on(std::initializer_list<Activity> some) const { return std::ranges::count(some, profile_.focus) > 0; }

  void choose_cluster(bool changes_often) {
    const bool needs_minority = focuses_on({catch_up, truncation, snapshot_transfer, election, leadership_transfer});
    int nodes = random_.one_of(focuses_on({membership_change, election}) ? std::array{3, 3, 4, 4, 5, 5}
                                                                         : std::array{3, 3, 3, 3, 4, 5});
    if (!needs_minority && one_in(focuses_on({membership_change}) ? 3 : 8)) nodes = one_in(3) ? 1 : 2;
    settings_.nodes = nearest_size(target_, nodes);
    profile_.changes_members = capabilities_.can(nemesis::Ability::members) &&
                               (focuses_on({membership_change}) || one_in(changes_often ? 2 : 4));
    if (profile_.changes_members) settings_.spares = std::min(2, max_spares(target_, settings_.nodes));
    const bool shrinks = nodes < 3 || one_in(focuses_on({membership_change}) || changes_often ? 2 : 4);
    profile_.min_voters = shrinks && target_.nodes.least == 1 ? 1 : 3;
    if (!target_.roles.empty() && (shrinks || settings_.spares == 0)) profile_.min_voters = 2;
    if (!target_.sizes.empty()) profile_.min_voters = static_cast<std::size_t>(settings_.nodes);
  }

  void choose_state_of_several_messages() {
    const std::uint64_t value = max_value_bytes(target_);
    scale_.batch_bytes = scale_.state_bytes = std::min({3 * mebibyte, 3 * value, target_.limits.state_bytes});
    scale_.value_bytes = std::min(value, scale_.state_bytes);
    profile_.transfer_time = 125ms * (scale_.batch_bytes / mebibyte);
  }

  void choose_data() {
    const Pace pace = pace_of(target_);
    scale_.entries = log_uniform(random_, 4, one_in(8) ? most_entries : 256);
    if (pace.max_rate > 0) scale_.entries = std::min(scale_.entries, static_cast<std::uint64_t>(5 * pace.max_rate) + 1);
    const bool moves_data = focuses_on({catch_up, truncation, snapshot_transfer});
    const std::uint64_t limit = std::min(max_value_bytes(target_), target_.limits.state_bytes);
    if (pace.max_rate <= 0 && !moves_data && one_in(12)) {
      scale_.sessions = one_in(2) ? most_entries : log_uniform(random_, 256, most_entries);
      return;
    }
    if (limit == 0 || (moves_data ? one_in(4) : !one_in(4))) return;
    // More large values would block a slow target for the rest of the run.
    const auto values = static_cast<std::uint64_t>(std::ceil(pace.limit_rate(512)));
    const std::uint64_t most = std::min(target_.limits.state_bytes, 2 * values * limit);
    if (focuses_on({truncation}) && !one_in(4)) {
      scale_.pending_bytes = log_uniform(random_, most / 6, most);
      profile_.transfer_time = 30ms * (scale_.pending_bytes / mebibyte);
      return;
    }
    if (focuses_on({snapshot_transfer}) && one_in(2)) return choose_state_of_several_messages();
    scale_.batch_bytes = moves_data ? log_uniform(random_, most / (focuses_on({snapshot_transfer}) ? 64 : 32), most)
                                    : log_uniform(random_, 1024, most / 16);
    const std::uint64_t largest = std::min(limit, scale_.batch_bytes);
    scale_.value_bytes = one_in(3) ? largest : log_uniform(random_, scale_.batch_bytes / values, largest);
    scale_.state_bytes =
        log_uniform(random_, scale_.batch_bytes / (focuses_on({snapshot_transfer}) ? 8 : 64), scale_.batch_bytes);
    profile_.transfer_time = 125ms * (scale_.batch_bytes / mebibyte);
  }

  template <typename Kind>
  void include(std::vector<Kind>& kinds, Kind kind, std::size_t weight, const nemesis::FaultSpec& needs) {
    if (capabilities_.can(needs)) kinds.insert(kinds.end(), weight, kind);
  }

  void choose_faults() {
    using namespace nemesis;
    const bool tests_storage = focuses_on({replication, action, snapshot_save, restart}) ||
                               (focuses_on({snapshot_transfer}) && scale_.batch_bytes == 0);
    const bool restarts = tests_storage || !one_in(focuses_on({truncation}) ? 2 : 5);
    profile_.has_disk_faults = restarts && (tests_storage ? !one_in(4) : one_in(3)) &&
                               scale_.batch_bytes + scale_.pending_bytes <= 16 * mebibyte &&
                               capabilities_.can({PowerFailureSpec{}});
    profile_.has_clock_faults = one_in(2) && capabilities_.can({ClockSpec{}});

    std::vector<Failure>& failures = profile_.failures = {Failure::partition, Failure::partition};
    if (restarts) include(failures, Failure::kill, profile_.has_disk_faults ? 1 : 5, {KillSpec{}});
    if (restarts && one_in(4)) include(failures, Failure::stop, 1, {StopSpec{}});
    if (profile_.has_disk_faults) include(failures, Failure::power_failure, 7, {PowerFailureSpec{}});
    if (profile_.has_disk_faults && one_in(3)) include(failures, Failure::disk_error, 3, {IoErrorSpec{}});
    if (profile_.has_clock_faults || one_in(2)) include(failures, Failure::pause, 2, {PauseSpec{}});
    if (one_in(2)) include(failures, Failure::one_way_partition, 2, {PartitionSpec{}});

    std::vector<Degradation>& degradations = profile_.degradations = {Degradation::broken_link};
    if (profile_.has_disk_faults)
      include(degradations, Degradation::slow_disk, tests_storage ? 10 : 3, {SlowDiskSpec{}});
    if (one_in(6)) include(degradations, Degradation::starvation, 1, {StarveSpec{}});
    if (scale_.batch_bytes > 16 * mebibyte) return;  // every degraded packet passes through the harness
    include(degradations, Degradation::delay, 6, {PacketsSpec{}});
    if (!one_in(3)) include(degradations, Degradation::reordering, 5, {PacketsSpec{}});
    if (one_in(3)) include(degradations, Degradation::unreliable_link, 2, {PacketsSpec{}});
  }

  void set_knob_if_defined(const std::string& knob, const std::string& choice) {
    if (target_.knobs.contains(knob) && target_.knobs.at(knob).contains(choice)) settings_.knobs[knob] = choice;
  }

  void enable_features() {
    for (const auto& [knob, choices] : target_.knobs) {
      for (const auto& [choice, arguments] : choices) {
        if (choice.starts_with("with-") && !one_in(3)) settings_.knobs[knob] = choice;
      }
    }
  }

  // Most knobs disable a feature, and with it the bugs in that feature.
  void choose_features(bool keeps_defaults) {
    profile_.has_default_knobs = keeps_defaults;
    if (keeps_defaults) return enable_features();
    settings_.knobs = draw_knobs(target_.knobs, random_);
  }

  void choose_knobs() {
    choose_features(/*keeps_defaults=*/one_in(2));
    const std::string knob = "snapshots";
    // A snapshot makes up for a log that cannot be replicated, and frequent large ones leave time for nothing else.
    if (focuses_on({catch_up}) || scale_.state_bytes > mebibyte) settings_.knobs.erase(knob);
    if (focuses_on({catch_up})) return;
    if (!focuses_on({snapshot_save, snapshot_transfer}) && (scale_.state_bytes > mebibyte || !one_in(3))) return;
    if (scale_.state_bytes <= 48 * mebibyte) set_knob_if_defined(knob, "often");
    if (scale_.state_bytes <= 4 * mebibyte) set_knob_if_defined(knob, "always");
  }

  // Prefers the fastest timing that leaves time to act within an election, and to write the data. If the target
  // declares no election timeout, it is guessed, and the guess is right for some seeds.
  void choose_timing(bool is_slow) {
    std::vector<std::pair<std::chrono::nanoseconds, std::string>> timings;
    for (const auto& [choice, timeout] : target_.election_timeouts) timings.emplace_back(timeout, choice);
    if (timings.empty()) {
      if (is_slow) std::erase_if(settings_.knobs, [](const auto& knob) { return knob.second == "fast"; });
      profile_.election_timeout = random_.one_of(std::array{150ms, 300ms, 1000ms});
    } else {
      std::ranges::sort(timings);
      const auto least = scale_.batch_bytes + scale_.pending_bytes > 64 * mebibyte ? 1000ms : is_slow ? 200ms : 0ms;
      while (timings.size() > 1 && timings.front().first < least) timings.erase(timings.begin());
      const auto& [timeout, choice] = profile_.interrupts && one_in(8) ? random_.one_of(timings) : timings.front();
      profile_.election_timeout = std::chrono::ceil<std::chrono::milliseconds>(timeout);
      settings_.knobs.erase(std::string(timing_knob));
      if (!choice.empty()) settings_.knobs.emplace(timing_knob, choice);
    }
    profile_.pace = pace_of(target_, settings_.knobs);
    for (std::chrono::nanoseconds* bound : {&settings_.availability_within, &settings_.recovery_within})
      *bound = std::max(*bound, elects_within(target_, settings_.knobs)) + profile_.transfer_time;
  }

  void choose_load(bool draws_workload = true) {
    settings_.clients = std::max(4, cluster_size(target_, settings_.nodes) * random_.between(1, 2));
    settings_.rate = profile_.pace.limit_rate(static_cast<double>(log_uniform(random_, 16, one_in(8) ? 512 : 64)));
    settings_.timeout = {profile_.pace.request_timeout(200ms), profile_.pace.request_timeout(1s)};
    settings_.any_workload = draws_workload || !capabilities_.can(LoadNeed{settings_.workload});
    draw_open_choices(settings_, capabilities_);
    if (scale_.value_bytes > 0 && one_in(2))
      settings_.value_bytes = log_uniform(random_, 16, max_load_value_bytes(target_));
    profile_.read_modes = read_modes_of(workloads::RegisterSpec{.read = "any"}, target_.client);
  }

  void use_workload(const auto& workload) {
    for (const std::string& check : workloads::own_checks_of(settings_.workload)) std::erase(settings_.checks, check);
    settings_.checks.emplace(settings_.checks.begin(), workload.check);
    settings_.workload = workload;
  }

  // An adapter knows only the plain form of a watch.
  void prefer_watchers() {
    workloads::WatchSpec watch{.watchers = 4 * settings_.nodes};
    if (!capabilities_.can(LoadNeed{watch}) || allows_stale_reads(target_, "linearizable")) return;
    // Some must stay open from before a node is cut off until it has installed a snapshot.
    if (focuses_on({snapshot_transfer}) && !is_cheap(volume_of(target_, snapshot_install_activity))) watch.longest = 10;
    if (target_.client.kind != ClientKind::adapter) watch.other_revisions = one_in(3) ? 0 : 40;
    // Few at a time, so that one bug does not hide the others.
    if (capabilities_.can(LoadNeed{workloads::WatchSpec{.progress = 1}})) {
      watch.progress = one_in(3) ? 50 : 0;
      watch.crowded = one_in(3) ? 25 : 0;
      watch.historic_reads = one_in(4) ? 10 : 0;
    }
    use_workload(watch);
    settings_.clients = 2 * watch.watchers;
    settings_.rate = profile_.pace.limit_rate(100);
  }

  void choose_age() {
    const bool lives_long = scale_.batch_bytes <= mebibyte && one_in(40);
    std::uint64_t episodes = lives_long ? log_uniform(random_, 50, 400) : log_uniform(random_, 3, 6);
    if (scale_.batch_bytes + scale_.pending_bytes > 16 * mebibyte)
      episodes = 2;  // each costs as much as a small script
    // On a slow target, a campaign gains more from another profile than from another episode.
    scale_.episodes = static_cast<std::uint64_t>(std::ceil(static_cast<double>(episodes) / profile_.pace.slowdown));
  }

  const Capabilities capabilities_;
  const Target& target_ = capabilities_.target;
  nemesis::Draw& random_;
  Profile profile_;
  Plan& settings_ = profile_.settings;
  Scale& scale_ = profile_.scale;
};

}  // namespace

bool Case::is_supported(const Capabilities& capabilities) const {
  const auto has = [&](Need need, const auto& what) { return (needs & need) == 0 || capabilities.can(what); };
  const auto meets = [&](Need need, bool condition) { return (needs & need) == 0 || condition; };
  const Target& target = capabilities.target;
  const bool knows_operations = target.client.kind != ClientKind::adapter || !target.client.operations.empty();
  using nemesis::FaultSpec;
  return has(transfer, nemesis::Ability::transfer) && has(members, nemesis::Ability::members) &&
         has(actions, nemesis::Ability::actions) && has(actions, FaultSpec{nemesis::NamedActionSpec{}}) &&
         has(kills, FaultSpec{nemesis::KillSpec{}}) && has(packets, FaultSpec{nemesis::PacketsSpec{}}) &&
         has(io_errors, FaultSpec{nemesis::IoErrorSpec{}}) && has(backup, Capability::restore_backup) &&
         has(recovery, Capability::recover_quorum) && has(moves, Capability::move_member) &&
         has(upgrades, FaultSpec{nemesis::UpgradeSpec{}}) && has(leases, LoadNeed{workloads::LeaseSpec()}) &&
         meets(leases, knows_operations) && meets(step_down, target.steps_down_within && reports(target, "role")) &&
         meets(peers, target.nodes.most >= 3) && has(stops, FaultSpec{nemesis::StopSpec{}}) &&
         meets(stops, target.stops_within.has_value()) &&
         meets(moves, max_spares(target, std::max(3, target.nodes.least)) >= 2) &&
         meets(five_nodes, target.roles.empty() && target.nodes.least <= 4 && max_spares(target, 4) > 0);
}

std::string_view name_of(Activity activity) {
  return focuses[static_cast<std::size_t>(activity)].name;
}

bool supports(const Capabilities& capabilities, Activity activity) {
  return focuses[static_cast<std::size_t>(activity)].is_supported(capabilities);
}

std::vector<Activity> supported_activities(const Capabilities& capabilities) {
  std::vector<Activity> all;
  for (const Focus& focus : focuses) {
    if (focus.is_supported(capabilities)) all.push_back(focus.activity);
  }
  return all;
}

Activity focus_at(std::uint64_t turn, const Capabilities& capabilities) {
  return case_at(turn, focuses, capabilities)->activity;
}

bool Profile::has(Failure failure) const {
  return std::ranges::count(failures, failure) > 0;
}

Profile choose_profile(Activity focus, const Capabilities& capabilities, nemesis::Draw& random) {
  return ProfileChooser(focus, capabilities, random).choose();
}

Profile theme_profile(const ThemeSettings& theme, const Capabilities& capabilities, nemesis::Draw& random) {
  return ProfileChooser(Activity::election, capabilities, random).choose(theme);
}

Profile operations_profile(const OperationSettings& operation, const Capabilities& capabilities,
                           nemesis::Draw& random) {
  return ProfileChooser(Activity::catch_up, capabilities, random).choose(operation);
}

Profile storm_profile(Activity focus, const Capabilities& capabilities, nemesis::Draw& random) {
  return ProfileChooser(focus, capabilities, random).choose_for_storm();
}

Profile storage_profile(Activity focus, const Capabilities& capabilities, nemesis::Draw& random) {
  return ProfileChooser(focus, capabilities, random).choose_for_storage();
}

Profile swept_profile(Activity focus, const Capabilities& capabilities, nemesis::Draw& random) {
  return ProfileChooser(focus, capabilities, random).choose_for_sweep();
}

std::uint64_t log_uniform(nemesis::Draw& random, std::uint64_t min, std::uint64_t max) {
  using Number = std::chrono::nanoseconds;  // the type that Draw::spread() takes
  min = std::max<std::uint64_t>(min, 1);
  return max <= min ? max : static_cast<std::uint64_t>(random.spread(Number(min), Number(max)).count());
}

}  // namespace ordeal::harness::generate
