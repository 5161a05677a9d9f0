#include "harness/study/target/ci_files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>
#include <yaml-cpp/yaml.h>

#include <boost/algorithm/string/replace.hpp>
#include <boost/json/serialize.hpp>
#include <set>

#include "harness/record/directory/run_directory.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/target/target.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* github_jobs = ".github/workflows/ordeal.yml";
constexpr const char* gitlab_jobs = ".gitlab/ordeal.yml";

std::string only_target_file(const fs::path& configs) {
  std::set<std::string> files;
  for (const fs::path& file : fs::directory_iterator(".")) {
    if (file.extension() != ".yaml" && file.extension() != ".yml") continue;
    try {
      load_target(file, configs);
      files.insert(file);
    } catch (const ConfigError&) {  // a plan, or the file of another tool
    }
  }
  if (files.size() == 1) return *files.begin();
  throw ConfigError(fmt::format(
      "--ci: this directory has {}; specify one with --target FILE",
      files.empty() ? "no valid target file" : fmt::format("several target files ({})", fmt::join(files, ", "))));
}

// GitLab flattens lists within the list, up to ten levels deep.
void add_stages(const YAML::Node& listed, std::vector<std::string>& stages, int levels = 10) {
  if (listed.IsScalar() && listed.Scalar() != ".pre" && listed.Scalar() != ".post") stages.push_back(listed.Scalar());
  if (!listed.IsSequence() || levels < 0) return;
  for (const YAML::Node& inner : listed) add_stages(inner, stages, levels - 1);
}

// GitLab rejects a job whose stage the pipeline does not list. parse_document() would reject GitLab's tags.
std::string gitlab_stage(const std::string& pipeline) {
  std::vector<std::string> stages;
  try {
    for (const YAML::Node& document : YAML::LoadAll(pipeline)) {
      if (document.IsMap() && document["stages"]) add_stages(document["stages"], stages);
    }
  } catch (const YAML::Exception&) {  // GitLab reports that itself
  }
  return stages.empty() || std::ranges::count(stages, "test") > 0 ? "test" : stages.back();
}

void fit_into_gitlab_pipeline(std::string& jobs) {
  const std::string only_ours = fmt::format("include:\n  - local: {}\n", gitlab_jobs);
  const std::string pipeline = fs::exists(".gitlab-ci.yml") ? read_file(".gitlab-ci.yml") : only_ours;
  boost::replace_all(jobs, "stage: test",
                     "stage: " + boost::json::serialize(boost::json::string_view(gitlab_stage(pipeline))));
  if (pipeline != only_ours) return;
  // The check has no pipeline to join, so it creates branch pipelines.
  for (const std::string marked : {"stage: .post", "- if: $CI_PIPELINE_SOURCE == \"merge_request_event\""})
    boost::replace_all(jobs, marked, "# " + marked);
}

}  // namespace

// A job has its checkout at another path, and both CI systems would expand a dollar sign.
std::string target_for_ci(const std::string& given, const fs::path& configs) {
  std::string target = given.empty() ? only_target_file(configs) : given;
  load_target(target, configs);
  if (!fs::is_regular_file(target)) return target;
  const fs::path relative = fs::relative(target);
  if (*relative.begin() == "..")
    throw ConfigError(fmt::format(
        "--target {}: the file is outside this directory; run this command at the root of the repository", target));
  if (relative.string().find('$') != std::string::npos)
    throw ConfigError(fmt::format("--target {}: CI would expand the $ in this path; rename the file", target));
  return "./" + relative.string();
}

std::map<fs::path, std::string> ci_files(const CiOptions& options, const fs::path& configs) {
  std::string jobs = read_file(configs / "ci" / (options.system + ".yml"));
  if (options.system == "gitlab") fit_into_gitlab_pipeline(jobs);
  const auto replace = [&](const std::string& placeholder, const std::string& text, const std::string& key = "") {
    if (!text.empty())
      boost::replace_all(jobs, placeholder, key + boost::json::serialize(boost::json::string_view(text)));
  };
  if (RE2::PartialMatch(options.source, R"([$?]|(?i)^https?://[^/]*@|://[^/]*:[^/]*@)") ||
      options.revision.find('$') != std::string::npos)
    throw ConfigError(
        "--source, --revision: the jobs are committed, so they take no credentials, query or $; set the CI variables "
        "ORDEAL_SOURCE and ORDEAL_REVISION instead");
  for (const auto& [name, value] :
       {std::pair{"ORDEAL_SOURCE", options.source}, {"ORDEAL_REVISION", options.revision}}) {
    replace(fmt::format("${{{{ vars.{} }}}}", name), value);
    replace(fmt::format("# {}: ...", name), value, fmt::format("{}: ", name));
  }
  replace("./my-server.yaml", options.target);
  replace("echo Replace this with the command that builds your server", options.build);

  const std::string script = read_file(configs / "ci/ordeal_ci.py");
  if (options.system == "gitlab") return {{gitlab_jobs, jobs}, {".gitlab/ordeal_ci.py", script}};
  return {{github_jobs, jobs},
          {".github/actions/ordeal/action.yml", read_file(configs / "ci/action.yml")},
          {".github/actions/ordeal/ordeal_ci.py", script}};
}

std::string gitignore_with_store() {
  const std::string text = fs::exists(".gitignore") ? read_file(".gitignore") : "";
  // Many servers keep source code in a directory named store.
  const os::Completed tracked = os::run({{"sh", "-c", "git ls-files store 2>/dev/null"}}, std::chrono::minutes(1));
  if (!tracked.output.empty() || RE2::PartialMatch(text, R"((?m)^/?store/? *\r?$)")) return "";
  const std::string newline = text.find("\r\n") == std::string::npos ? "\n" : "\r\n";
  return text + (text.empty() || text.ends_with('\n') ? "" : newline) + "/store/" + newline;
}

bool has_ci_files(const fs::path& repository) {
  std::error_code ignored;
  return fs::exists(repository / github_jobs, ignored) || fs::exists(repository / gitlab_jobs, ignored);
}

}  // namespace ordeal::harness
