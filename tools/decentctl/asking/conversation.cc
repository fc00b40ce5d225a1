#include "tools/decentctl/asking/conversation.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/api/held_calls.h"
#include "node/base/help/definitions.h"
#include "node/base/text/text.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/policies/solo.h"
#include "tools/decentctl/asking/checking.h"
#include "tools/decentctl/asking/follow_up.h"
#include "tools/decentctl/asking/last_conversation.h"
#include "tools/decentctl/asking/revising.h"
#include "tools/decentctl/asking/unanswered.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd {
namespace {

// The parser keeps these words also after an error.
std::vector<std::string> WordsOfOption(const CLI::App& command, const char* name) {
  const CLI::Option* option = command.get_option_no_throw(name);
  return option == nullptr ? std::vector<std::string>() : option->results();
}

bool HasSwitch(const CLI::App& command, const char* name) {
  const std::vector<std::string> words = WordsOfOption(command, name);
  return !words.empty() && words.back() == "true";
}

bool NamesWholeCouncil(std::string_view model) {
  const std::string_view name = SplitSuffixes(model).name;
  uint32_t committee = 0;
  const bool is_committee =
      ParseNumber(name.substr(name.rfind('-') + 1), committee) && name == ModelNameOf(committee);
  return name.empty() || name == kModelName || is_committee ||
         (FindPolicy(name) != nullptr && name != kSoloModelName);
}

bool HasMisspeltChoice(const CLI::App& command) {
  const std::vector<std::string> unknown = command.remaining();
  return std::any_of(unknown.begin(), std::ranges::find(unknown, "--"), [](const auto& word) {
    const std::string flag = word.substr(0, word.find('='));
    return flag.starts_with('-') &&
           !help::MeantWord(flag, {"--model", "--members", "--continue-from", "--merge-from"})
                .empty();
  });
}

// As LastQuestion::choice.
std::string ChoiceOnCommandLine(const CLI::App& command) {
  const std::vector<std::string> members = WordsOfOption(command, "--members");
  if (!members.empty()) return Concat(kModelName, ":", Join(members, ","));
  for (const std::string& model : WordsOfOption(command, "--model")) {
    if (!NamesWholeCouncil(model)) return model;
  }
  for (const char* name : {"--continue-from", "--merge-from", "--accept"}) {
    if (!WordsOfOption(command, name).empty()) return kUnknownChoice;
  }
  return HasMisspeltChoice(command) ? kUnknownChoice : "";
}

// Adds the stored text that the options name. `checked`: as for PrepareCheck.
ExitCode OpenConversation(const Context& context, const AskOptions& options,
                          PreparedInquiry& prepared, std::optional<EarlierConversation>& checked) {
  auto& [setup, request, deadline] = prepared;
  if (options.continues || options.continue_from) {
    return FollowConversation(context, options, setup, deadline, request);
  }
  if (options.merge_from) return ReviseStoredRound(context, options, setup, request);
  if (options.checks) return PrepareCheck(context, options, setup, deadline, request, checked);
  return ExitCode::kOk;
}

}  // namespace

void NoteBegunQuestion(const CLI::App& command, const OnlineOptions* options) {
  QuestionEvent begun{QuestionEvent::Kind::kBegun};
  // None of these begins another conversation.
  for (const char* name : {"--continue", "--replace", "--forget", "--estimate"}) {
    begun.follows |= HasSwitch(command, name);
  }
  if (!HasSwitch(command, "--estimate") && WordsOfOption(command, "--help").empty()) {
    begun.choice = ChoiceOnCommandLine(command);
  }
  const absl::StatusOr<OnlineSetup> setup =
      options != nullptr ? SetUpWithoutNodes(*options) : absl::StatusOr<OnlineSetup>();
  if (!setup.ok() || !setup->config || !setup->roster) {
    return LastConversation::NoteForAllCouncils(begun);
  }
  const LastConversation last(*setup);
  // A review has no further event before its answer. Later questions need a place for their record.
  if (command.get_name() == "review") MakeFolders(last.folder()).IgnoreError();
  last.Note(begun).IgnoreError();
}

void NoteUnreadQuestion() {
  LastConversation::NoteForAllCouncils(
      {.kind = QuestionEvent::Kind::kBegun, .choice = kUnknownChoice});
}

std::variant<Answered, ExitCode> InquireInConversation(const Context& context, AskOptions options,
                                                       ChatMessage question) {
  auto made = PrepareInquiry(context, options, TextOfQuestion(options, std::move(question)));
  if (const auto* code = std::get_if<ExitCode>(&made)) return *code;
  auto& prepared = std::get<PreparedInquiry>(made);
  options.remembers &= prepared.setup.config.has_value();  // a temporary key has no conversations
  std::optional<EarlierConversation> checked;
  const ExitCode opened = OpenConversation(context, options, prepared, checked);
  if (opened != ExitCode::kOk) return opened;

  std::optional<LastConversation> last;
  if (options.remembers || checked) last.emplace(prepared.setup);
  const auto note = [&](const QuestionEvent& event) {
    if (options.remembers && !options.estimate) last->Note(event).IgnoreError();
  };
  // Inquire reports a refusal of the gate. The record then keeps the words of the choice.
  if (prepared.request.Address(prepared.setup.trusted()).ok()) {
    QuestionEvent addressed = AddressedEvent(prepared.request, options.continues);
    note(addressed);
    // The command line has not shown the members of the named round.
    if (!options.remembers && !options.estimate && (options.continue_from || options.merge_from)) {
      addressed.kind = QuestionEvent::Kind::kUnstored;
      LastConversation(prepared.setup).Note(addressed).IgnoreError();
    }
  }
  RoundId sent;
  options.on_round = [&, on_round = options.on_round](const RoundId& round) {
    sent = round;
    note({.kind = QuestionEvent::Kind::kSent, .round = round});
    on_round(round);
  };
  const bool is_turn = options.remembers && !options.checks && !options.merge_from;
  const OnCancelled on_cancelled = [&, roster = prepared.setup.roster,
                                    before =
                                        prepared.request.receivers()](const StoppedTurn* turn) {
    note({QuestionEvent::Kind::kFailed});
    if (turn == nullptr || !is_turn || !roster || !IsRunByPerson(options)) return;
    RememberStopped(context, *last, *roster, before, *turn);
  };
  auto result = Inquire(context, options, std::move(prepared), on_cancelled);
  auto* answered = std::get_if<Answered>(&result);
  if (answered == nullptr) return result;

  const bool follows = options.continues || options.continue_from;
  if (follows && answered->delivery.assurance) answered->delivery = DeliveryToUser(*answered);
  InquiryResult seen = *answered;
  // A follow-up means this question, also if an option has hidden its withheld answer.
  if (seen.delivery.withheld_by_default) seen.Derive();
  if (options.remembers) Remember(context, *last, seen, sent);
  answered->is_remembered =
      checked ? RememberFindings(context, options, *last, *std::move(checked), *answered)
              : options.remembers;
  return result;
}

}  // namespace decentd
