// A review of a change or of documents, in as many rounds as their size needs. `decentctl review`
// and MCP share it.
#pragma once

#include <cstddef>
#include <memory>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "node/report/review_report.h"
#include "tools/decentctl/asking/asking.h"
#include "tools/decentctl/asking/interruption.h"
#include "tools/decentctl/commands/review/change.h"

namespace decentd::review {

// `files` are documents, and `system` is the user's focus.
struct Options : AskOptions {
  std::string range{}, folder{};  // as for ReadFromGit; the range "-" is a diff in the input
  std::string format = "text";
  std::string fail_on{};
  bool all = false;
  size_t part_bytes = 100'000;  // about 30,000 tokens
};

struct Result {
  Change change{};
  FindingList list{};  // of all rounds
  std::set<std::string> read{};
  std::vector<SharedProof> rounds{};
  std::vector<std::string> causes{};  // of missing lists and sheets
  Bill bill{};
  ExitCode failure = ExitCode::kOk;  // of the last part that has failed
  bool cancelled = false;
  // The findings are paid for, so Ctrl-C ends the program only after the caller has used them.
  std::shared_ptr<Interruption> interruption{};

  bool complete() const;
};

// An exit status if no round has ended: after an error, which goes to the context, or --estimate.
std::variant<Result, ExitCode> Run(const Context& context, const Options& options);

std::string AsText(const Result& result, const Options& options, const Screen& screen);
std::string AsMarkdown(const Result& result, const Options& options);
Json AsJson(const Result& result, bool with_texts);
Json AsSarif(const Result& result, const Options& options);

// Sentences about all that the list lacks, and about who read what. They can contain any text.
std::vector<std::string> NotesOf(const Result& result);

}  // namespace decentd::review
