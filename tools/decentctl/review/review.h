// A review of a change or of documents, in as many rounds as their size needs. `decentctl review`
// and MCP share it.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "node/questions/report/review_report.h"
#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/connection.h"
#include "tools/decentctl/asking/interruption.h"
#include "tools/decentctl/review/dismissals.h"
#include "tools/decentctl/review/selection.h"

namespace decentd::review {

struct Options : OnlineOptions {
  Selection selection{};             // the range "-" is a diff in its input
  std::vector<std::string> files{};  // documents, in place of a change
  EncodingOption encoding{};
  std::string focus{};  // what the members should look for
  std::vector<std::string> members{};
  CostOptions cost{};
  std::string timeout = kDefaultTimeout;  // for each part
  bool quiet = false;
  // Both are as in Waiting.
  std::function<void(const RoundId&)> on_round = [](const RoundId&) {};
  std::function<bool()> cancels = [] { return false; };
  std::string format = "text";
  std::string fail_on{};
  std::string context = "functions";  // or "files"
  bool all = false, again = false;
  bool in_hook = false;         // git has started the command
  size_t part_bytes = 100'000;  // about 30,000 tokens

  // The severity of `fail_on`.
  std::optional<Severity> gate() const;
};

struct Result {
  Change change{};
  std::vector<Finding> findings{};  // of all rounds
  std::vector<Reviewer> members{};
  std::set<std::string> read{};
  std::vector<SharedProof> rounds{};
  std::vector<std::string> causes{};  // of missing lists and sheets
  size_t parts = 0, reused_parts = 0;
  Bill bill{};                       // without the reused parts
  ExitCode failure = ExitCode::kOk;  // of the last part that has failed
  bool cancelled = false;
  bool refused = false;         // no member was asked, because the hook would block anyway
  MemberList omitted{};         // as in AdmittedAudience
  std::string about_omitted{};  // the commands that accept and decline them
  // The findings are paid for, so Ctrl-C ends the program only after the caller has used them.
  std::shared_ptr<Interruption> interruption{};

  bool complete() const;
};

// An exit status if no round has ended: after an error, which goes to the reporter, or --estimate.
// `client`: in place of that of the options' nodes.
std::variant<Result, ExitCode> Run(const Reporter& reporter, const Options& options,
                                   Client* client = nullptr);

// Those of the repository in this folder, or else of the folder itself.
Dismissals DismissalsIn(const absl::StatusOr<Git>& git);

// If this user's review had several parts: the round and the files of each other one.
Json OtherParts(const RoundId& round);

std::string AsText(const Result& result, const Options& options, const Screen& screen,
                   const Invocation& invocation);
std::string AsMarkdown(const Result& result, const Options& options);
std::string FailureAsMarkdown(const std::string& errors);
Json AsJson(const Result& result, bool with_texts);
Json FindingAsJson(const Finding& finding, bool with_texts);
Json AsSarif(const Result& result, const Options& options);

// Sentences about all that the list lacks, and about who read what. They can contain any text.
std::vector<std::string> NotesOf(const Result& result);

// Adds the files that would be sent to the `estimate`, which is text or JSON.
std::string WithFiles(const std::string& estimate, const Result& result, bool json);

}  // namespace decentd::review
