#include "tools/decentctl/review/session.h"

#include <unistd.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/codec/peer_codec.h"
#include "node/core/check.h"
#include "node/questions/asking/cost.h"
#include "node/questions/asking/council_models.h"
#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/cancel_mark.h"
#include "tools/decentctl/asking/member_limit.h"
#include "tools/decentctl/asking/member_options.h"
#include "tools/decentctl/asking/receivers.h"
#include "tools/decentctl/asking/terminal_observer.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/review/clone_receivers.h"

namespace decentd::review {
namespace {

template <class Predicate>
bool HasAbstention(const CheckedBundle& proof, Predicate matches) {
  const auto is_match = [&](const auto& slot) {
    const auto* abstain = std::get_if<Abstain>(&slot.second.payload);
    return abstain != nullptr && matches(*abstain);
  };
  return std::ranges::any_of(proof.answers, is_match) ||
         std::ranges::any_of(proof.sheets, is_match);
}

bool LacksMoneyOrTime(const Abstain& abstain) {
  return abstain.reason == AbstainReason::kOverBudget ||
         abstain.reason == AbstainReason::kModelTimedOut;
}

// `receivers`: of the clones that the material comes from. No value without a clone.
Transcript TextOfReview(std::vector<ChatMessage> material,
                        const std::optional<Audience>& receivers) {
  if (!receivers) return Transcript::OfRequest(std::move(material));
  return Transcript::Stored(std::move(material), {receivers->members});
}

// Call Plan, and then Ask.
class ReviewSession {
 public:
  ReviewSession(const Reporter& reporter, const Options& options, const OnlineSetup& setup,
                Client& client, Step step, const Division& division, Result& result)
      : reporter_(reporter),
        options_(options),
        setup_(setup),
        client_(client),
        division_(division),
        result_(result),
        step_(std::move(step)),
        earlier_(setup, step_.query, division) {}

  // The estimate and the limits apply to all new parts together, before the first one costs money.
  std::optional<ExitCode> Plan() {
    ChooseTasks(extent());
    if (options_.cost.estimate) return PrintEstimate();
    // Less context costs a review less than fewer members do.
    if (extent() == Extent::kFiles && ExceedsCostLimits()) ChooseTasks(Extent::kFunctions);
    const std::optional<ExitCode> ended = Afford();
    if (!ended && options_.in_hook) AnnounceLongReview();
    return ended;
  }

  std::vector<Task> Ask(absl::Duration timeout) && {
    timeout_ = timeout;
    if (options_.again) {
      earlier_.SetTooManyBytes(std::nullopt);
      for (const Task& task : earlier_.Candidates(extent())) earlier_.Forget(task);
    }
    for (Task& task : tasks_) {
      // After a failure, the further parts would probably fail too, and cost money.
      if (result_.failure != ExitCode::kOk) break;
      if (!task.rounds.empty() && !task.is_running()) continue;
      ExitCode ended = Obtain(task);
      if (ended == ExitCode::kOk && !task.proofs.back()->aggregate)
        ended = ExitCode::kFailedAsAgreed;
      result_.cancelled = ended != ExitCode::kOk && IsCancelled(task);
      result_.failure = result_.cancelled ? ExitCode::kFailedAsAgreed : ended;
    }
    RememberParts(tasks_);
    return std::move(tasks_);
  }

 private:
  Extent extent() const {
    return options_.context == "files" ? Extent::kFiles : Extent::kFunctions;
  }
  uint32_t committee() const { return step_.query.committee; }
  size_t BytesOf(const Task& task) const {
    return division_.Material(task.part, task.extent).size();
  }
  bool HasSmallerExtent(const Task& task) const {
    return BytesOf({task.part, Extent::kFunctions}) < BytesOf(task);
  }

  void NoteSmallerExtent() {
    if (std::exchange(has_noted_extent_, true)) return;
    result_.change.notes.emplace_back(
        "Whole files exceed a limit of cost, time or context, so the members read the changed "
        "functions.");
  }

  // Keeps the tasks that have a round.
  void ChooseTasks(Extent wanted) {
    std::erase_if(tasks_, [](const Task& task) { return task.rounds.empty(); });
    std::set<const Piece*> open;  // in the order of the change
    for (const Piece& piece : division_.pieces()) open.insert(&piece);
    for (const Task& task : tasks_) {
      for (const Piece* piece : task.part) open.erase(piece);
    }
    const auto is_open = [&](const Piece* piece) { return open.contains(piece); };
    for (Task& task : earlier_.Candidates(wanted)) {
      if (options_.again || !std::ranges::all_of(task.part, is_open)) continue;
      if (!earlier_.Recall(task, committee())) continue;
      for (const Piece* piece : task.part) open.erase(piece);
      if (!task.is_running()) CountReused(task);
      tasks_.push_back(std::move(task));
    }
    for (const Part& part : division_.Pack({open.begin(), open.end()})) {
      if (wanted != extent() && HasSmallerExtent({part, extent()})) NoteSmallerExtent();
      tasks_.push_back({part, wanted});
    }
    std::ranges::sort(tasks_, {}, [](const Task& task) { return task.part.front(); });
    result_.parts = tasks_.size();
  }

  void CountReused(const Task& task) {
    ++result_.reused_parts;
    const size_t read = task.proofs.back()->query.messages.back().content.size();
    if (read < BytesOf({task.part, extent()})) NoteSmallerExtent();
  }

  // The bytes of each question that needs a new round. The last one becomes that of the query.
  std::vector<size_t> SizesOfNewQuestions(Query& query) const {
    std::vector<size_t> sizes;
    for (const Task& task : tasks_) {
      if (!task.rounds.empty()) continue;
      query.messages = division_.Question(task.part, task.extent);
      sizes.push_back(QuestionBytes(query, EncodeBody(query)));
    }
    return sizes;
  }

  // Of all new rounds. Unknown amounts are 0, also after an error, which Afford reports.
  CostEstimate ExpectedCost() const {
    Query query = step_.query;
    double tokens = 0, usd = 0;
    bool includes_thinking = true;
    for (const size_t bytes : SizesOfNewQuestions(query)) {
      const auto estimates =
          AskInTurn<std::vector<CostEstimate>>(setup_.clients, [&](const CouncilClient& client) {
            return client.GetEstimates(bytes, /*only_judge=*/false, query.members);
          });
      if (!estimates.ok()) return {.cost = {0.0, 0.0}};
      includes_thinking = estimates->front().includes_thinking;
      const Cost cost = LargestWithin(*estimates, committee(), CostLimits()).cost;
      tokens += cost.total_tokens.value_or(0);
      usd += cost.usd.value_or(0);
    }
    return {.cost = {tokens, usd}, .includes_thinking = includes_thinking};
  }

  bool ExceedsCostLimits() const {
    return options_.cost.limits.any() && !options_.cost.limits.Allow(ExpectedCost().cost);
  }

  // The user cannot add --estimate to a command of git.
  void AnnounceLongReview() const {
    constexpr int kRoundsOfLongReview = 3;
    const auto rounds =
        std::ranges::count_if(tasks_, [](const Task& task) { return task.rounds.empty(); });
    if (rounds < kRoundsOfLongReview || reporter_.terminal() == nullptr) return;
    const CostEstimate estimate = ExpectedCost();
    const Cost& cost = estimate.cost;
    reporter_.terminal()->err << "Estimate: " << rounds << " rounds"
                              << (cost.total_tokens > 0
                                      ? absl::StrFormat(", %.0f tokens", *cost.total_tokens)
                                      : "")
                              << (cost.usd > 0 ? ", " + FormatUsd(*cost.usd) : "")
                              << (estimate.includes_thinking ? "" : ", without thinking")
                              << ". Ctrl-C stops the review.\n";
  }

  // Of all new rounds together. Empty if there is none.
  OrFailure<CostEstimates> EstimateNewRounds() {
    std::vector<size_t> sizes = SizesOfNewQuestions(step_.query);
    if (sizes.empty()) return CostEstimates();
    sizes.pop_back();  // the step's own
    return client_.Estimate(step_.query, sizes);
  }

  std::optional<ExitCode> Afford() {
    if (!options_.cost.limits.any()) return std::nullopt;
    const OrFailure<CostEstimates> reply = EstimateNewRounds();
    if (const auto* failure = std::get_if<Failure>(&reply)) return reporter_.Fail(*failure);
    const auto& estimates = std::get<CostEstimates>(reply);
    if (estimates.empty()) return std::nullopt;
    const OrFailure<CostFit> fit = FitToLimits(estimates, setup_.trusted(), step_);
    if (const auto* failure = std::get_if<Failure>(&fit)) return reporter_.Fail(*failure);
    WarnOfCostFit(reporter_, std::get<CostFit>(fit));
    return std::nullopt;
  }

  ExitCode PrintEstimate() {
    Require(reporter_.terminal() != nullptr, "only a command has --estimate");
    const Context& context = *reporter_.terminal();
    context.err << "This assumes replies as long as in recent rounds. Many findings cost more.\n";
    const OrFailure<CostEstimates> reply = EstimateNewRounds();
    if (const auto* failure = std::get_if<Failure>(&reply)) return reporter_.Fail(*failure);
    const auto& estimates = std::get<CostEstimates>(reply);
    EstimateReport report{options_.json ? Dump(Json::array({ToJson(CostEstimate{0, {0.0, 0.0}})}))
                                        : "MEMBERS  TOKENS       USD\nall           0  0.000000\n",
                          ""};
    if (!estimates.empty()) {
      report = ReportOfEstimates(estimates, setup_.trusted(), step_.query, options_.json);
    }
    for (const Task& task : tasks_) result_.read.merge(PathsOf(task.part));
    context.err << report.notes;
    context.out << WithFiles(report.table, result_, options_.json);
    return ExitCode::kOk;
  }

  bool Cancels() const {
    return options_.cancels() || std::ranges::any_of(finished_, &CancelMark::IsSet);
  }

  bool IsCancelled(const Task& task) const {
    return Cancels() || Interruption::ByPerson() ||
           (!task.proofs.empty() && task.proofs.back()->verdict.outcome == Outcome::kCancelled);
  }

  // After kOk, the task has a proof.
  ExitCode Obtain(Task& task) {
    if (const Context* terminal = reporter_.terminal(); terminal != nullptr && !options_.quiet) {
      const auto number = &task - tasks_.data() + 1;
      terminal->err << "Reviewing " << PrintableLine(result_.change.title)
                    << (tasks_.size() > 1 ? Concat(", part ", number, " of ", tasks_.size()) : "")
                    << ": " << FormatCount(PathsOf(task.part).size(), "file") << "\n";
    }
    const absl::Time deadline = absl::Now() + timeout_;
    while (true) {
      task = {task.part, task.extent};
      std::shared_ptr<void> lock = earlier_.Lock();
      if (options_.again || !earlier_.Recall(task, committee())) return AskAnew(task, lock);
      if (!task.is_running()) break;
      lock.reset();
      if (const ExitCode ended = Await(task.rounds.back(), deadline); ended != ExitCode::kOk)
        return ended;
      // Also an incomplete round is the result of this call, unless less context can help.
      const SharedProof proof = earlier_.Fetch(task.rounds.back(), task, committee());
      if (!proof || (ExceedsContext(*proof) && HasSmallerExtent(task))) continue;
      task.proofs.push_back(proof);
      break;
    }
    CountReused(task);
    return ExitCode::kOk;
  }

  // Another call has started the round, so this one does not cancel it.
  ExitCode Await(const RoundId& round, absl::Time deadline) const {
    options_.on_round(round);
    while (earlier_.IsRunning(round)) {
      if (Cancels() || Interruption::Count() > 0) return ExitCode::kFailedAsAgreed;
      if (absl::Now() >= deadline) {
        return reporter_.Fail(
            ExitCode::kTimedOut,
            Concat("no decision within --timeout ", options_.timeout,
                   "; repeat the review to wait for the same round, or add --again"));
      }
      absl::SleepFor(absl::Milliseconds(200));
    }
    return ExitCode::kOk;
  }

  ExitCode AskAnew(Task& task, std::shared_ptr<void>& lock) {
    if (!HasSmallerExtent(task)) return AskRound(task, task.extent, lock);
    if (BytesOf(task) < earlier_.TooManyBytes().value_or(UINT64_MAX)) {
      const ExitCode ended = AskRound(task, task.extent, lock);
      if (IsCancelled(task)) return ended;
      const bool too_long =
          ended == ExitCode::kOk ? ExceedsContext(*task.proofs.back()) : StopsAtContext(task);
      const bool too_dear = ended == ExitCode::kOk
                                ? HasAbstention(*task.proofs.back(), LacksMoneyOrTime)
                                : ended == ExitCode::kRefused;
      if (!too_long && !too_dear) return ended;
      // With a margin, or each slightly smaller part would be paid for twice too.
      if (too_long) earlier_.SetTooManyBytes(BytesOf(task) * 3 / 4);
      reporter_.Warn("asking again with only the changed functions, as --context functions does");
      task.rounds.resize(task.proofs.size());
    }
    NoteSmallerExtent();
    return AskRound(task, Extent::kFunctions, lock);
  }

  // Nodes report a certain failure before the round has a proof.
  bool StopsAtContext(const Task& task) const {
    if (task.rounds.empty()) return false;
    const auto state = AskInTurn<RoundSummary>(setup_.clients, [&](const CouncilClient& client) {
      return client.GetRound(task.rounds.back());
    });
    return state.ok() && state->obstacle.code == "context_length_exceeded";
  }

  OrFailure<Answered> AskPart(const Task& task, Extent asked_extent,
                              std::function<void(const RoundId&)> on_round) {
    InquiryRequest request;
    request.policy = kReviewModelName;
    request.SetText(
        TextOfReview(division_.Question(task.part, asked_extent), step_.query.receivers()));
    const MemberOptions chosen{.members = options_.members, .committee = committee()};
    if (const absl::Status known = ChooseMembers(options_, setup_, chosen, request); !known.ok()) {
      return Failure{Failure::Kind::kInvalidRequest, MessageOf(known)};
    }
    const Waiting waiting{absl::Now() + timeout_, std::move(on_round),
                          [this] { return Cancels(); }};
    if (const Context* terminal = reporter_.terminal()) {
      const Display display{.quiet = options_.quiet, .json = options_.json};
      TerminalObserver observer(*terminal, {.display = display, .needs_proof = options_.json},
                                waiting);
      return client_.Ask(std::move(request), observer);
    }
    QuietObserver observer(reporter_, waiting);
    return client_.Ask(std::move(request), observer);
  }

  ExitCode AskRound(Task& task, Extent asked_extent, std::shared_ptr<void>& lock) {
    const Cost spent{static_cast<double>(result_.bill.total_tokens()), result_.bill.usd()};
    if (!options_.cost.limits.Allow(spent)) {
      return reporter_.Fail(ExitCode::kRefused, "the review has reached its cost limit");
    }
    absl::Status recorded;
    const auto on_round = [&](const RoundId& round) {
      task.rounds.push_back(round);
      recorded = earlier_.Record(task);
      lock.reset();
      RememberParts(tasks_);
      options_.on_round(round);
    };
    const OrFailure<Answered> end = AskPart(task, asked_extent, on_round);
    if (const auto* failure = std::get_if<Failure>(&end)) {
      // The observer has reported an interruption.
      return Interruption::ByPerson() ? ExitCode::kFailedAsAgreed : reporter_.Fail(*failure);
    }
    const auto* answered = &std::get<Answered>(end);
    if (finished_.empty()) {
      if (reporter_.terminal() != nullptr) result_.interruption = std::make_shared<Interruption>();
      if (!recorded.ok())
        reporter_.Warn("the next review cannot reuse this one: " + MessageOf(recorded));
      WarnOfUnpriced(reporter_, options_.cost.limits, *answered);
    }
    finished_.emplace_back(answered->proof->round);
    task.proofs.push_back(answered->proof);
    result_.bill += answered->bill;
    return ExitCode::kOk;
  }

  const Reporter reporter_;
  const Options& options_;
  const OnlineSetup& setup_;
  Client& client_;
  const Division& division_;
  Result& result_;
  Step step_;  // has the members and the committee of all parts
  const EarlierRounds earlier_;
  std::vector<Task> tasks_;
  std::vector<CancelMark> finished_;  // of the rounds that this call has asked
  absl::Duration timeout_;            // for each part
  bool has_noted_extent_ = false;
};

// The receivers of a review, and those that each of its clones stores.
struct AdmittedClones {
  std::optional<Audience> shared{};  // no value without a clone
  std::vector<JobAudience> lasting{};
};

std::string AdviseOnOmitted(const Reporter& reporter, const Roster& roster, const Query& query,
                            const MemberList& omitted) {
  const auto command = [&](const Audience& audience) {
    return reporter.invocation().Advised("review --set-members " + NamesForFlag(audience.members));
  };
  const Audience asked = AudienceOf(roster, query);
  return Concat("\n  To send the clone's code to ", PrintableLine(ListOfModels(omitted)),
                " too, run: ", command(JoinedAudience(asked, {omitted})),
                "\n  To decline, run: ", command(asked));
}

// Whether a review that cannot pass asks nobody. A person waits for a push, but a program needs the
// findings and their status, also if git has started it.
bool RefusesEarly(const Options& options) {
  return options.selection.pushed_to && options.gate() && !options.cost.estimate && !options.json &&
         options.format == "text";
}

// Limits the request to the receivers that all clones share, unless the user adds others.
std::variant<AdmittedClones, ExitCode> AdmitForClones(const Reporter& reporter,
                                                      const Options& options,
                                                      const OnlineSetup& setup,
                                                      const std::vector<Git>& clones,
                                                      InquiryRequest& request, Result& result) {
  const bool may_ask =
      !options.in_hook && !options.quiet && !options.json && !options.cost.estimate;
  AdmittedClones all;
  for (const Git& clone : clones) {
    const absl::StatusOr<std::optional<JobAudience>> known = LoadReceivers(clone, setup);
    if (!known.ok()) return reporter.Fail(FailureOf(known.status()));
    const std::string name = clones.size() == 1 ? "this clone" : PrintableLine(clone.root());
    const RepeatedJob job{"the code of " + name, *known,
                          PlaceOfCouncil(options, setup.earlier, options.in_hook), may_ask};
    NewQuery query = request;
    Remarks held;
    const absl::StatusOr<AdmittedAudience> one = AdmitReceivers(
        RefusesEarly(options) ? Reporter(held, Invocation()) : reporter, *setup.roster, job, query);
    if (!one.ok()) return reporter.Fail(ExitCode::kUsage, one.status());
    // The refusal names the omitted members, with its own commands.
    if (one->left_out == one->omitted) held.warnings.clear();
    for (const std::string& warning : held.warnings) reporter.Warn(warning);
    all.shared = CommonAudience(all.shared.value_or(one->audience), one->audience);
    all.lasting.push_back(one->lasting);
    if (one->omitted.empty()) continue;
    result.omitted = one->omitted;
    result.about_omitted = AdviseOnOmitted(reporter, *setup.roster, query, one->omitted);
  }
  request.SetText(TextOfReview(request.text(), all.shared));
  const absl::Status addressed = request.Address(&*setup.roster);
  if (addressed.ok()) return all;
  if (IsOutsideLimit(addressed)) return reporter.Fail(ExitCode::kUsage, addressed);
  return reporter.Fail(ExitCode::kUsage,
                       "the code of these clones has no receiver in common; add --members");
}

}  // namespace

bool ExceedsContext(const CheckedBundle& proof) {
  const auto is_too_long = [](const Abstain& one) {
    return CauseOf(one) == AbstainCause::kContextLength;
  };
  const auto is_partial = [](const auto& slot) {
    const auto* sheet = std::get_if<Sheet>(&slot.second.payload);
    return sheet != nullptr && std::ranges::any_of(sheet->entries, &SheetEntry::partial);
  };
  return HasAbstention(proof, is_too_long) || std::ranges::any_of(proof.sheets, is_partial);
}

std::variant<std::vector<Task>, ExitCode> AskCouncil(const Reporter& reporter,
                                                     const Options& options, Client* client,
                                                     const std::vector<Git>& clones,
                                                     const Division& division, Result& result) {
  const absl::StatusOr<absl::Duration> timeout = ParseTimeout(options.timeout);
  if (!timeout.ok())
    return reporter.Fail(ExitCode::kUsage, "--timeout: " + MessageOf(timeout.status()));
  absl::StatusOr<OnlineSetup> setup = SetUpOnline(options, reporter.invocation());
  if (!setup.ok()) return reporter.Fail(setup.status());
  const Roster* roster = setup->trusted();
  if (roster == nullptr)
    return reporter.Fail(ExitCode::kUsage, "a review needs a trusted roster; use --roster");
  InquiryRequest request;
  request.policy = kReviewModelName;
  request.cost_limits = options.cost.limits;
  request.SetText(
      Transcript::OfRequest(division.Question({&division.pieces().front()}, Extent::kFunctions)));
  if (absl::Status known = ApplyMembersFlag(options, options.members, roster, request);
      !known.ok()) {
    return reporter.Fail(ExitCode::kUsage, known);
  }
  PutSilentNodesLast(*setup);
  ApplyLimits(options, *setup, request);
  const auto admission = AdmitForClones(reporter, options, *setup, clones, request, result);
  if (const auto* code = std::get_if<ExitCode>(&admission)) return *code;
  const auto& admitted = std::get<AdmittedClones>(admission);
  result.refused = RefusesEarly(options) && !result.complete();
  if (result.refused) return std::vector<Task>();
  Step step = Inquiry(std::move(request), roster).First();
  step.acted_on = !options.fail_on.empty();
  std::optional<NodesClient> own_client;
  if (client == nullptr) client = &own_client.emplace(ClientOf(options, *setup));
  ReviewSession session(reporter, options, *setup, *client, std::move(step), division, result);
  if (const std::optional<ExitCode> ended = session.Plan()) return *ended;
  for (size_t i = 0; i < clones.size(); ++i) {
    const absl::Status stored = StoreReceivers(clones[i], admitted.lasting[i]);
    if (!stored.ok())
      reporter.Warn("later reviews will also ask new members: " + MessageOf(stored));
  }
  return std::move(session).Ask(*timeout);
}

}  // namespace decentd::review
