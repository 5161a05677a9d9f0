// What the server answers to an address: a page, a file or an archive of the store. Knows no sockets. One thread.
//
//   /                          the bugs of the last campaigns, those campaigns, the last runs
//   /runs?verdict=failed       runs, filtered
//   /campaigns                 all campaigns
//   /now                       the runs of right now, with the ends of their logs
//   /store/FOLDER/             a campaign, a run, or a folder of a run
//   /store/FOLDER/report.html  a file of a campaign or a run
//   /archive/FOLDER.tar.gz     all files of a run

#pragma once

#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "harness/campaign/index/campaign_index.h"
#include "harness/campaign/serve/active_runs.h"
#include "harness/campaign/serve/single_runs.h"
#include "harness/record/directory/archive.h"
#include "harness/record/directory/store_files.h"
#include "harness/transport/url.h"

namespace ordeal::harness {

struct SiteResponse {
  int status = 200;
  std::string type = "text/html; charset=utf-8";
  std::string policy = page_policy;  // for the header Content-Security-Policy
  std::string saved_as{};            // the name under which the browser saves it; empty: it shows it
  std::string location{};            // the address to which the browser is redirected
  bool sets_cookie = false;          // the cookie with the token, so that the next requests need none (admission.h)
  std::variant<std::string, StoreFile, std::unique_ptr<Archive>> body{};

  static constexpr const char* page_policy =
      "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";
};

SiteResponse refusal(int status, const std::string& title, const std::string& text);

class Site {
 public:
  explicit Site(const std::filesystem::path& store) : files_(store), singles_(files_) {}

  SiteResponse answer(const WebAddress& address);

  // After an answer there may be runs that no page knows yet: a store may have thousands. Call read_on() between
  // requests until nothing is unread; each call takes some hundredths of a second.
  bool has_unread() const { return !singles_.is_complete(); }
  void read_on();

 private:
  SiteResponse runs(const WebAddress& address);
  SiteResponse campaigns(const WebAddress& address) const;
  SiteResponse in_store(const WebAddress& address);
  SiteResponse archive(const WebAddress& address);
  std::string page_of_folder(const std::string& folder, bool is_run);
  std::string page_of_campaign(const std::string& folder) const;  // empty: the index has no campaign there
  std::vector<RunRow> newest_runs(const RunFilter& filter, int most);
  std::vector<ActiveRun> playing() const;
  // Opened anew each time, since the file may be replaced. nullopt: there is none.
  std::optional<CampaignIndex> index() const;

  StoreFiles files_;
  SingleRuns singles_;
};

}  // namespace ordeal::harness
