#include "tools/decentctl/base/check_node_files.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>
#include <variant>

#include "absl/time/clock.h"
#include "node/base/http/tls_validity.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/config/yaml_document.h"
#include "node/llm/compose/model_files.h"

namespace decentd {
namespace {

// The reader of node.yaml names more causes than that of scripts. It also finds mistakes with which
// a node starts, such as a repeated key.
void CheckScriptContent(const std::string& path, NodeCheck& check) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored)) return;
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (absl::IsPermissionDenied(text.status())) return;  // CheckNode reports both cases
  const absl::Status syntax = text.ok() && !path.ends_with(".jsonl")
                                  ? ParseYaml(*text, path, YamlAliases::kSkip).status()
                                  : absl::OkStatus();
  if (const absl::Status rules = llm::CheckScriptFile(path); !rules.ok()) {
    check.problems.push_back(MessageOf(syntax.ok() ? rules : syntax));
  } else if (!syntax.ok()) {
    check.warnings.push_back(MessageOf(syntax));
  }
}

void CheckTlsFiles(const std::string& certificate, const std::string& key, FileCheck& check) {
  const auto is_reported = [&](const std::string& problem) {
    return ContainsAny(problem, {certificate, key});
  };
  if (key.empty() || std::ranges::any_of(check.problems, is_reported)) return;
  const absl::StatusOr<TlsValidity> validity = ReadTlsValidity(certificate, key);
  if (!validity.ok()) {
    check.problems.push_back(MessageOf(validity.status()));
    return;
  }
  const auto describe = [&](const char* verb, absl::Time time, const char* advice) {
    return Concat("a certificate in ", certificate, " ", verb, " ",
                  absl::FormatTime("%Y-%m-%d %H:%M UTC", time, absl::UTCTimeZone()), "; ", advice);
  };
  constexpr const char* kRenew = "renew the file, which the node loads without a restart";
  const absl::Time now = absl::Now();
  if (now > validity->until) {
    check.invalid_certificate = describe("expired on", validity->until, kRenew);
  } else if (now < validity->from) {
    check.invalid_certificate = describe("is valid only from", validity->from, "check the clock");
  } else if (now > validity->due) {
    check.warnings.push_back(describe("expires on", validity->end_of_due, kRenew));
  }
}

}  // namespace

FileCheck CheckNodeFiles(const NodeConfig& config) {
  FileCheck check{CheckNode(config, ProcessEnvironment())};
  CheckTlsFiles(config.http.tls_certificate, config.http.tls_key, check);
  std::set<std::string> scripts;
  const auto add = [&](const ModelBackend& model) {
    if (const auto* scripted = std::get_if<ScriptedBackend>(&model)) scripts.insert(scripted->file);
  };
  if (config.answer_model) add(*config.answer_model);
  if (config.judge_model) add(config.judge_model->backend);
  for (const std::string& script : scripts) CheckScriptContent(script, check);

  const std::string prompts = config.judge_model ? config.judge_model->prompt_directory : "";
  if (std::error_code ignored; std::filesystem::is_directory(prompts, ignored)) {
    const absl::Status read = llm::CheckPromptFolder(prompts);
    if (!read.ok()) check.problems.push_back(MessageOf(read));
  }
  return check;
}

}  // namespace decentd
