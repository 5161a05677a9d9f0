#include "harness/serve/page_frame.h"

#include <fmt/format.h>

#include "harness/report/html/report_style.h"
#include "harness/report/html/report_tables.h"
#include "harness/report/text/escape.h"
#include "harness/serve/web_address.h"

namespace ordeal::harness {
namespace {

constexpr const char* style = R"css(
nav { display: flex; flex-wrap: wrap; gap: 4px 20px; padding: 4px 2px 12px; font-size: 16px; }
nav a { text-decoration: none; } nav a:first-child { font-weight: 700; color: var(--ink); }
header { margin: 0 0 16px; } h1.plain { font-size: 24px; margin: 4px 0 12px; overflow-wrap: anywhere; }
.soft { color: var(--soft); } .end { text-align: right; } .badge { white-space: nowrap; } .badge.harness { background: var(--unknown); }
form.filter { display: flex; flex-wrap: wrap; gap: 10px 14px; align-items: end; margin: 0 0 14px; }
form.filter label { display: block; color: var(--soft); font-size: 13px; flex: 1 1 150px; }
input, select, button { display: block; width: 100%; font: inherit; color: var(--ink); background: var(--page);
  border: 1px solid var(--edge); border-radius: 6px; padding: 6px 8px; }
button { width: auto; background: var(--blue); color: var(--card); border: 0; padding: 7px 18px; cursor: pointer; }
.share { display: flex; height: 8px; min-width: 90px; border-radius: 4px; overflow: hidden; margin: 7px 0 0 14px; background: var(--row); }
.share i { flex-basis: 0; }
.bars { display: inline-flex; gap: 2px; align-items: end; height: 26px; margin-right: 10px; vertical-align: bottom; }
.bars i { width: 6px; min-height: 1px; } .pages { display: flex; gap: 20px; }
td code { overflow-wrap: anywhere; } .why { max-width: 460px; } .when { white-space: nowrap; font-variant-numeric: tabular-nums; }
.actions { display: flex; flex-wrap: wrap; gap: 8px 20px; margin: 12px 2px; } header .actions { margin: 12px 0 0; } header .actions a { color: #fff; font-weight: 600; }
.scroll td { overflow-wrap: normal; }
@media (max-width: 700px) {
  main { padding: 12px 10px 40px; } section { padding: 14px; } header { padding: 18px; } header h1 { font-size: 30px; }
  .list .why, .list .wide { display: block; flex: 1 0 100%; max-width: none; order: 1; } .list .why:empty { display: none; }
  .share { margin-left: 0; } }
)css";

}  // namespace

std::string framed_page(const std::string& title, const std::string& body, int again_after_s) {
  const std::string again =
      again_after_s > 0 ? fmt::format("<meta http-equiv=\"refresh\" content=\"{}\">\n", again_after_s) : "";
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n" +
         again + "<title>" + shown(title) + " · ordeal</title>\n<style>" + std::string(report_style) + style +
         "</style>\n</head>\n<body>\n<main>\n<nav><a href=\"/\">ordeal</a><a href=\"/runs\">Runs</a>"
         "<a href=\"/campaigns\">Campaigns</a><a href=\"/now\">In progress</a></nav>\n" +
         body + "</main>\n</body>\n</html>\n";
}

std::string linked(std::string_view path) {
  std::string link;
  while (!path.empty()) {
    const std::string_view part = path.substr(0, path.find('/'));
    path.remove_prefix(part.size());
    link += escape_path_segment(part);
    if (path.empty()) break;
    link += '/';
    path.remove_prefix(1);
  }
  return link;
}

std::string runs_link(const RunFilter& filter, int page) {
  WebAddress address{.path = {"runs"}, .is_folder = false};
  address.query = {{"verdict", filter.verdict},
                   {"plan", filter.plan},
                   {"build", filter.build},
                   {"fingerprint", filter.fingerprint},
                   {"campaign", filter.campaign == 0 ? "" : std::to_string(filter.campaign)},
                   {"page", page <= 1 ? "" : std::to_string(page)}};
  return escape_markup(to_string(address));
}

}  // namespace ordeal::harness
