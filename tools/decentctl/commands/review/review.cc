#include "tools/decentctl/commands/review/review.h"

#include <algorithm>
#include <optional>
#include <sstream>
#include <utility>

#include "node/codec/peer_codec.h"
#include "node/council/cost.h"
#include "node/council/council_models.h"
#include "node/text/encoding.h"
#include "node/text/text.h"
#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/cancel_mark.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd::review {
namespace {

absl::StatusOr<Change> ReadChange(const Context& context, const Options& options) {
  if (!options.files.empty()) return ReadDocuments(context, options.files, options.encoding);
  if (options.range != "-") return ReadFromGit(context, options.range, options.folder);
  std::ostringstream input;
  input << context.in.rdbuf();
  const absl::StatusOr<std::string> text = ToUtf8(input.str());
  if (!text.ok()) return text.status();
  // The command before the pipe may have failed, so this must not pass a gate.
  if (IsBlank(*text)) return InvalidArgument("the diff is empty, so there is nothing to review");
  auto files =
      ReadChangedFiles(std::string_view(*text).substr(text->starts_with("\uFEFF") ? 3 : 0));
  if (!files.ok()) return files.status();
  return Change{"the diff", "", *std::move(files)};
}

std::vector<ChatMessage> MessagesOf(const Options& options, const Change& change,
                                    const Part& part) {
  std::vector<ChatMessage> messages = {
      {"system", options.system}, {"user", change.background}, {"user", part.diff}};
  std::erase_if(messages, [](const ChatMessage& one) { return one.content.empty(); });
  return messages;
}

// The options for each round. The estimate and the limits apply to all parts together, before the
// first one costs money.
std::variant<AskOptions, ExitCode> Plan(const Context& context, const Options& options,
                                        const Change& change, const std::vector<Part>& parts) {
  const absl::StatusOr<OnlineSetup> setup = SetUpOnline(options);
  if (!setup.ok()) return context.Fail(setup.status());
  const Roster* roster = setup->trusted();
  if (roster == nullptr || !roster->Allows(Feature::kReview)) {
    return context.Fail(ExitCode::kUsage, roster != nullptr
                                              ? NeedsNewerRoster(Feature::kReview)
                                              : "a review needs a trusted roster; use --roster");
  }
  InquiryRequest request;
  request.policy = kReviewModelName;
  request.cost_limits = options.cost_limits;
  request.messages = MessagesOf(options, change, parts.front());
  if (absl::Status known = ApplyMembersFlag(options.members, roster, request); !known.ok()) {
    return context.Fail(ExitCode::kUsage, known);
  }
  Step step = Inquiry(std::move(request), roster).First();
  step.acted_on = !options.fail_on.empty();
  std::vector<size_t> further;
  for (size_t i = 1; i < parts.size(); ++i) {
    Query query = step.query;
    query.messages = MessagesOf(options, change, parts[i]);
    further.push_back(QuestionBytes(query, EncodeBody(query)));
  }
  if (options.estimate) {
    context.err << "This assumes replies as long as in recent rounds. Many findings cost more.\n";
  }
  if (const auto ended = ApplyCostOptions(context, options, *setup, step, further)) return *ended;
  AskOptions each = options;
  each.model = kReviewModelName;
  each.committee = step.query.committee;
  each.cost_limits = {};
  return each;
}

void AddReviewer(const Reviewer& one, std::vector<Reviewer>& members) {
  const auto known = std::ranges::find(members, one.name, &Reviewer::name);
  if (known == members.end()) return members.push_back(one);
  if (known->model.empty()) known->model = one.model;
  known->answered &= one.answered;
  known->judged &= one.judged;
  known->missing |= one.missing;
  known->findings += one.findings;
  known->cut_findings += one.cut_findings;
}

// The findings of a failed round are paid for, so they count too.
void AddRound(const Answered& answered, const Screen& screen, Result& result) {
  const CheckedBundle& proof = *result.rounds.emplace_back(answered.proof);
  result.bill += answered.bill;
  if (!proof.aggregate) result.failure = ExitCode::kFailedAsAgreed;
  FindingList list = FindingsOf(proof);
  for (ListedFinding& one : list.findings) result.list.findings.push_back(std::move(one));
  result.cancelled = proof.verdict.outcome == Outcome::kCancelled;
  for (const Reviewer& one : list.members) AddReviewer(one, result.list.members);
  const auto note = [&](const std::string& cause) {
    if (std::ranges::count(result.causes, cause) == 0) result.causes.push_back(cause);
  };
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    for (const Cause& cause : CausesOf(proof, phase))
      note(NamesOn(screen, RoundReport(proof)).Describe(cause, proof.roster, phase));
  }
  const bool too_long = std::ranges::any_of(proof.answers, [](const auto& slot) {
    const auto* abstain = std::get_if<Abstain>(&slot.second.payload);
    return abstain != nullptr && CauseOf(*abstain) == AbstainCause::kContextLength;
  });
  if (too_long || RoundReport(proof).read_completely == false) {
    note("A model could not read everything. If its context is small, lower --part-bytes.");
  }
}

}  // namespace

bool Result::complete() const {
  return failure == ExitCode::kOk && std::ranges::none_of(list.members, &Reviewer::missing) &&
         std::ranges::none_of(change.skipped, &SkippedFile::is_gap);
}

std::variant<Result, ExitCode> Run(const Context& context, const Options& options) {
  absl::StatusOr<Change> change = ReadChange(context, options);
  if (!change.ok())
    return context.Fail(ExitCode::kUsage, PrintableLine(MessageOf(change.status())));
  Result result{*std::move(change)};
  const std::vector<Part> parts = Divide(result.change, options.part_bytes);
  if (parts.empty()) return result;
  auto plan = Plan(context, options, result.change, parts);
  if (const auto* code = std::get_if<ExitCode>(&plan)) return *code;
  AskOptions& each = std::get<AskOptions>(plan);
  each.cancels = [&] {
    const auto is_marked = [](const SharedProof& one) { return CancelMark(one->round).IsSet(); };
    return options.cancels() || std::ranges::any_of(result.rounds, is_marked);
  };
  size_t done = 0;
  // After a failure, the further parts would probably fail too, and cost money.
  while (done < parts.size() && result.failure == ExitCode::kOk) {
    const Cost spent{static_cast<double>(result.bill.total_tokens()), result.bill.usd()};
    if (!options.cost_limits.Allow(spent)) {
      result.failure = context.Fail(ExitCode::kRefused, "the review has reached its cost limit");
      break;
    }
    if (!options.quiet) {
      context.err << "Reviewing " << PrintableLine(result.change.title)
                  << (parts.size() > 1 ? Concat(", part ", done + 1, " of ", parts.size()) : "")
                  << ": " << FormatCount(parts[done].paths.size(), "file") << "\n";
    }
    each.conversation = MessagesOf(options, result.change, parts[done]);
    const auto asked = Inquire(context, each, "");
    if (const auto* answered = std::get_if<Answered>(&asked)) {
      if (options.interactive && !result.interruption) {
        result.interruption = std::make_shared<Interruption>();
      }
      if (done == 0) WarnOfUnpriced(context, options, *answered);
      AddRound(*answered, options.format == "text" && !options.json ? context.screen : Screen(),
               result);
      done += answered->proof->verdict.answer_count > 0 && !result.cancelled;
    } else {
      result.cancelled = each.cancels() || Interruption::ByPerson();
      result.failure = result.cancelled ? ExitCode::kFailedAsAgreed : std::get<ExitCode>(asked);
    }
  }
  if (result.rounds.empty()) return result.failure;
  std::set<std::string> unread;
  for (size_t i = 0; i < parts.size(); ++i) {
    (i < done ? result.read : unread).insert(parts[i].paths.begin(), parts[i].paths.end());
  }
  for (const std::string& path : unread) result.change.skipped.push_back({path, "not_read"});
  for (const SkippedFile& file : result.change.skipped) {
    if (file.is_gap()) result.read.erase(file.path);
  }
  SortFindings(result.list.findings);
  return result;
}

}  // namespace decentd::review
