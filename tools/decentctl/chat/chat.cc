#include "tools/decentctl/chat/chat.h"

#include <unistd.h>

#include <utility>

#include "node/base/text/text.h"
#include "node/core/check.h"
#include "node/council/error_codes.h"
#include "node/questions/report/unconfirmed_answer.h"
#include "tools/decentctl/asking/checking.h"
#include "tools/decentctl/asking/member_limit.h"
#include "tools/decentctl/asking/open_conversation.h"
#include "tools/decentctl/asking/question_input.h"
#include "tools/decentctl/asking/revising.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/chat/last_turn.h"
#include "tools/decentctl/rounds/explain_command.h"

namespace decentd::chat {
namespace {

constexpr Display kChatDisplay{.in_chat = true};
constexpr size_t kMaxChanges = 20;  // each has the whole conversation
constexpr char kCheckChange[] = "the check";
constexpr size_t kDigitsOfId = 8;

std::string ShortId(const RoundId& round) { return round.Hex().substr(0, kDigitsOfId); }

}  // namespace

// The council as one action finds it.
struct Chat::Connection {
  Connection(const Context& context, const ChatOptions& options, OnlineSetup found, KeyLoader key)
      : setup(std::move(found)),
        client(ClientOf(options, setup, UtcOffsetOfUser(), std::move(key))),
        asking{context,
               kChatDisplay,
               setup,
               client,
               LastConversation(options, setup),
               DeadlineAfter(options.timeout).value()} {}

  OnlineSetup setup;
  NodesClient client;
  Asking asking;
};

Chat::Chat(const Context& context, ChatOptions options)
    : own_commands_([this](std::string_view words) { return OwnCommandFor(words); }),
      context_(context),
      options_(std::move(options)) {
  context_.errors = nullptr;
}

Chat::~Chat() = default;

const Roster& Chat::roster() const { return connection_->setup.roster.value(); }

void Chat::Say(const std::string& text) const {
  context_.err << Screen::Of(STDERR_FILENO).Indented(text, 0);
}

bool Chat::Decline(const std::string& text) const {
  Say(text);
  return false;
}

std::optional<std::string> Chat::OwnCommandFor(std::string_view words) const {
  constexpr std::string_view kRepair = "ask -c ";
  if (words == "check") return "/check";
  if (words.starts_with("ask --merge-from ")) return "/revise";
  if (words.starts_with("ask --accept ")) return "/accept";
  if (words.starts_with(kRepair)) return Concat("say ", words.substr(kRepair.size()));
  if (!words.starts_with("explain ")) return std::nullopt;
  std::vector<std::string_view> parts = Split(words, ' ');
  std::erase(parts, "--answer");
  if (shown_) std::erase(parts, ShortId(*shown_));
  return "/" + Join(parts, " ");
}

Asking* Chat::Connect() {
  context_.screen = Screen::Of(STDOUT_FILENO);  // the window can have changed
  absl::StatusOr<OnlineSetup> setup = SetUpOnline(options_, context_.invocation);
  if (setup.ok() && !setup->roster)
    setup = InvalidArgument("a chat needs a trusted roster; use --roster");
  if (!setup.ok()) {
    context_.exit = context_.Fail(setup.status());
    return nullptr;
  }
  if (!key_) key_ = KeyLoaderOf(*setup);
  connection_ = std::make_unique<Connection>(context_, options_, *std::move(setup), key_);
  return &connection_->asking;
}

// A further round would bring the deleted text back to the nodes.
Asking* Chat::ConnectToContinue() {
  Asking* asking = Connect();
  if (asking == nullptr || !latest_) return asking;
  PutSilentNodesLast(asking->setup);
  if (!ReportsDeletion(asking->setup.clients.front()->GetRound(*latest_).status())) return asking;
  Say("This conversation was deleted, so no model was asked.");
  SetConversation(std::nullopt);
  BeginAnew("");
  return nullptr;
}

ExitCode Chat::Open() {
  if (const auto deadline = DeadlineAfter(options_.timeout); !deadline.ok()) {
    return context_.Fail(ExitCode::kUsage, deadline.status());
  }
  Asking* asking = Connect();
  if (asking == nullptr) return context_.exit;
  // Another terminal can change the default council, which must not take this conversation.
  if (asking->setup.config)
    options_.config = up::CouncilFolder(SelectedClientFile(options_.config)).value_or("");
  const auto status = AskInTurn<NodeStatus>(asking->setup.clients, &CouncilClient::GetStatus);
  if (IsUnreachable(status.status())) return FailOfCouncil(status.status(), context_);
  absl::StatusOr<Readers> readers = PickReaders(options_, asking->setup, options_.chosen);
  if (!readers.ok()) return context_.Fail(ExitCode::kUsage, readers.status());
  Say(ListWithAnd(roster(), AudienceOf(roster(), {}).members) + ". /help lists the commands.");
  SetConversation(std::nullopt);
  if (const ExitCode resumed = Resume(*asking); resumed != ExitCode::kOk) return resumed;
  if (!options_.chosen.empty()) Pick(options_.chosen);
  for (const std::string& path : options_.files) {
    if (const ExitCode attached = Attach(path); attached != ExitCode::kOk) return attached;
  }
  // The errors so far were about the command line.
  context_.invocation = context_.invocation.With(own_commands_);
  if (options_.encoding == "") options_.encoding.reset();  // so no error advises this option
  return ExitCode::kOk;
}

ExitCode Chat::Resume(Asking& asking) {
  if (!options_.continues && !options_.id) return ExitCode::kOk;
  const auto open = [&]() -> ConversationOrExit {
    if (!options_.id) return OpenLastConversation(asking);
    const auto fetched = FetchRoundOfFlag(asking, "chat", *options_.id);
    if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
    const SharedProof& proof = std::get<SharedProof>(fetched);
    std::optional<EarlierConversation> stored = StoredCopyOf(asking.last, proof->round);
    return stored ? *std::move(stored) : ConversationOf(proof);
  };
  ConversationOrExit found = open();
  if (const auto* code = std::get_if<ExitCode>(&found)) return *code;
  SetConversation(std::get<EarlierConversation>(std::move(found)));
  shown_ = conversation_.value().round;
  ShowLastTurn(context_, conversation_.value());
  return ExitCode::kOk;
}

MemberList Chat::NextReaders(const Readers& readers) const {
  NewQuery query;
  query.SetText(TextOfQuestion("", {}));
  if (!readers.ApplyTo(options_, connection_->setup, query).ok() ||
      !query.Address(&roster()).ok()) {
    return readers.members;  // Send reports the cause
  }
  return query.asked().empty() ? MemberList() : AudienceOf(roster(), query).members;
}

std::string Chat::LabelFor(const Readers& readers) const {
  return PrintableLine(LabelOf(roster(), readers.mode, NextReaders(readers)));
}

void Chat::SetConversation(std::optional<EarlierConversation> conversation) {
  conversation_ = std::move(conversation);
  latest_ = conversation_ ? conversation_->round : std::nullopt;
  if (conversation_) readers_.Follow(roster(), *conversation_);
  label_ = LabelFor(readers_);
}

void Chat::Advance(std::string change, std::optional<EarlierConversation> next) {
  Require(next.has_value(), "the turns that this program has encoded can be decoded");
  changes_.push_back({std::move(change), conversation_ ? conversation_->turns : StoredTurns()});
  if (changes_.size() > kMaxChanges) changes_.pop_front();
  SetConversation(std::move(next));
}

InquiryRequest Chat::NewRequest() const {
  InquiryRequest request;
  request.cost_limits = options_.cost.limits;
  request.wait_for_all = options_.wait_for_all;
  request.asks_about_picture = true;
  return request;
}

void Chat::Show(const AskedTurn& asked, Presentation how) {
  context_.screen = Screen::Of(STDOUT_FILENO);
  if (const auto* failure = std::get_if<Failure>(&asked.end)) {
    if (failure->kind == Failure::Kind::kCancelled) {
      Say(asked.turns ? "Stopped. The conversation keeps your message, and /undo removes it."
                      : "Stopped.");
    } else if (failure->kind != Failure::Kind::kLeft) {  // the observer has explained that
      Reporter(context_).Fail(*failure);
    }
    return;
  }
  const auto& answered = std::get<Answered>(asked.end);
  shown_ = answered.proof->round;
  const bool has_proposal =
      how.is_revision && answered.later && UnconfirmedAnswerOf(*answered.later);
  proposal_ = has_proposal ? answered.later_round : std::nullopt;
  how.display = kChatDisplay;
  how.shows_text = asked.shows_text;
  PrintForPerson(context_, how, answered);
}

bool Chat::Send(std::string text) {
  Asking* asking = ConnectToContinue();
  if (asking == nullptr) return false;
  ChatMessage message{"user", ""};
  AppendDocument({"text/plain", std::move(text)}, std::nullopt, message);
  files_.AppendTo(message);
  absl::Status valid = CheckQuestion("the message", message.content);
  PlannedTurn turn{.request = NewRequest(), .history = history()};
  turn.request.sampling = options_.sampling;
  turn.request.SetText(TextOfQuestion(options_.system, std::move(message)));
  valid.Update(readers_.ApplyTo(options_, asking->setup, turn.request));
  if (!valid.ok()) {
    context_.Fail(ExitCode::kUsage, PrintableLine(MessageOf(valid)));
    return false;
  }
  if (!conversation_) {
    MarkLongQuestion(turn.request.EditText());
  } else if (Follow(*asking, *conversation_, Naming::kShown, {}, turn) != ExitCode::kOk) {
    return false;
  }
  const AskedTurn asked = AskTurn(*asking, std::move(turn));
  Show(asked, {.is_stored = true});
  if (!asked.turns) return false;
  const std::string files = files_.empty() ? "" : " with " + Join(files_.Paths(), ", ");
  files_.Clear();
  Advance("your last message" + files, DecodeConversation(*asked.turns));
  if (const auto* stopped = std::get_if<Failure>(&asked.end)) latest_ = stopped->round;
  return true;
}

ExitCode Chat::Pick(const MemberOptions& words) {
  absl::StatusOr<Readers> readers = PickReaders(options_, connection_->setup, words);
  if (!readers.ok())
    return context_.Fail(ExitCode::kUsage, PrintableLine(MessageOf(readers.status())));
  readers_ = *std::move(readers);
  readers_.adds_all &= conversation_.has_value();
  SetConversation(std::move(conversation_));
  if (!conversation_ || (!readers_.adds_all && readers_.members.empty())) return ExitCode::kOk;
  MemberList asked = NextReaders(readers_);
  if (asked.empty()) asked = AudienceOf(roster(), {}).members;
  const MemberList further = MembersOutside(asked, conversation_->receivers().members);
  if (further.empty()) return ExitCode::kOk;
  Say(Concat("With your next message, ", ListWithAnd(roster(), further),
             " will read this whole conversation. /new begins another one."));
  return ExitCode::kOk;
}

bool Chat::PickModel(const std::string& words) {
  if (Connect() == nullptr) return false;
  if (!words.empty()) return Pick(MembersIn(roster(), words)) == ExitCode::kOk;
  Say(Concat("Your next message goes to: ", label_, "\nFor others, add one or several of these:"));
  context_.err << Screen::Of(STDERR_FILENO).Indented(Join(ModelWords(roster()), "\n"));
  return false;
}

ExitCode Chat::Attach(const std::string& path) {
  const absl::StatusOr<size_t> size = files_.Add(context_, path, options_.encoding);
  if (!size.ok()) return context_.Fail(ExitCode::kUsage, PrintableLine(MessageOf(size.status())));
  Say(Concat("Attached ", path, " (", FormatBytes(*size), ") to your next message."));
  return ExitCode::kOk;
}

bool Chat::AttachFiles(const std::string& words) {
  if (words.empty()) {
    for (const std::string& path : files_.Paths()) Say("Attached: " + path);
    return Decline("Add the path of a text, a PDF, an Office file or a picture.");
  }
  bool has_all = true;
  for (const std::string& path : PathsIn(words)) has_all &= Attach(path) == ExitCode::kOk;
  return has_all;
}

bool Chat::RequireAnswer() const {
  const bool has_answer = conversation_ && !conversation_->turns.empty();
  if (!has_answer) Say("This conversation has no answer yet.");
  return has_answer;
}

bool Chat::Check(const std::string& members) {
  Asking* asking = RequireAnswer() ? ConnectToContinue() : nullptr;
  if (asking == nullptr) return false;
  const MemberOptions chosen = MembersIn(roster(), members);
  const absl::StatusOr<Readers> checkers = PickReaders(options_, asking->setup, chosen);
  InquiryRequest request = NewRequest();
  const absl::Status known =
      checkers.ok() ? checkers->ApplyTo(options_, asking->setup, request) : checkers.status();
  if (!known.ok()) {
    context_.Fail(ExitCode::kUsage, PrintableLine(MessageOf(known)));
    return false;
  }
  EarlierConversation& checked = conversation_.value();
  if (PrepareCheck(*asking, checked, Naming::kShown, chosen, request) != ExitCode::kOk) {
    return false;
  }
  const AskedTurn asked = AskTurn(*asking, {std::move(request)});
  std::optional<EarlierConversation> amended;
  if (const auto* answered = std::get_if<Answered>(&asked.end)) {
    amended = AddFindings(*asking, checked, Naming::kShown, *answered);
  }
  Show(asked, {.repair = amended ? "ask -c" : ""});
  if (!amended) return false;
  Advance(kCheckChange, std::move(amended));
  return true;
}

bool Chat::Explain(const std::string& words) {
  ExplainOptions options;
  options.id = shown_ ? shown_->Hex() : "";
  for (const std::string_view word : Split(words, ' ')) {
    const bool is_id =
        word.size() >= kDigitsOfId && word.find_first_not_of("0123456789abcdef") == word.npos;
    if (is_id) {
      options.id = word;
    } else if (word == "--details") {
      options.details = true;
    } else if (!word.empty() && word != "--answer") {
      options.answer = word;
    }
  }
  if (options.id.empty()) return Decline("There is no answer to explain yet.");
  if (Connect() == nullptr) return false;
  PutSilentNodesLast(connection_->setup);
  ExplainRound(context_, options, connection_->setup);
  context_.out.flush();
  return true;  // later lines depend on no explanation
}

bool Chat::Revise(const std::string& /*words*/) {
  if (!RequireAnswer()) return false;
  if (conversation_.value().is_solo) {
    return Decline("A revision needs several answers. Run /check, and then ask for a repair.");
  }
  const std::optional<RoundId> round = conversation_.value().round;
  if (!round) return Decline("Only the council's own, finished answer can be revised.");
  Asking* asking = ConnectToContinue();
  if (asking == nullptr) return false;
  PlannedTurn turn{.request = NewRequest(), .history = history()};
  ApplyLimits(options_, asking->setup, turn.request);
  if (PrepareRevision(*asking, round->Hex(), turn) != ExitCode::kOk) return false;
  turn.before = conversation_.value().turns;
  turn.consented = conversation_.value().check.consented;
  const AskedTurn asked = AskTurn(*asking, std::move(turn));
  Show(asked, {.is_revision = true, .is_stored = true});
  if (!asked.turns || asked.turns->answered == conversation_.value().turns.answered) {
    return Decline("The conversation stays as it was.");
  }
  if (!conversation_.value().check.turns.empty()) {
    Say("The check was about the earlier answer, so its findings leave the conversation.");
  }
  Advance("the revision", DecodeConversation(*asked.turns));
  return true;
}

bool Chat::Accept(const std::string& /*words*/) {
  if (!proposal_) return Decline("There is no proposal. /revise can make one.");
  Asking* asking = Connect();
  if (asking == nullptr) return false;
  auto accepted = AcceptProposal(*asking, proposal_->Hex(), history());
  auto* turns = std::get_if<StoredTurns>(&accepted);
  if (turns == nullptr) return false;
  shown_ = std::exchange(proposal_, std::nullopt);
  Advance("the accepted proposal", DecodeConversation(std::move(*turns)));
  return true;
}

std::optional<Chat::Change> Chat::TakeLastChange() {
  if (!changes_.empty()) {
    Change last = std::move(changes_.back());
    changes_.pop_back();
    return last;
  }
  const EarlierConversation& present = conversation_.value();
  std::optional<StoredTurns> before = WithoutLastTurn(present);
  if (!before) return std::nullopt;
  // An earlier check is stored like a message.
  return Change{present.check.turns.empty() ? "the last turn" : kCheckChange, *std::move(before)};
}

bool Chat::Undo(const std::string& /*words*/) {
  if (!files_.empty()) {
    Say(Concat("Removed ", files_.RemoveLast(), " from your next message."));
    return true;
  }
  if (!conversation_) return Decline("There is nothing to undo.");
  const std::optional<Change> change = TakeLastChange();
  if (!change)
    return Decline("Cannot go back further. 'decentctl chat ID' resumes at any earlier answer.");
  const StoredTurns& earlier = change->before;
  const absl::Status stored =
      options_.no_history ? absl::OkStatus() : connection_->asking.last.Replace(earlier);
  if (!stored.ok() && !absl::IsNotFound(stored)) context_.Warn(MessageOf(stored));
  SetConversation(earlier.empty() ? std::nullopt : DecodeConversation(earlier));
  proposal_.reset();
  shown_ = conversation_ ? conversation_->round : std::nullopt;
  if (!conversation_) {
    Say(Concat("Removed ", change->name, ". The conversation is empty."));
    return true;
  }
  Say(Concat("Removed ", change->name, ". The conversation now ends with the turn \"",
             TitleOfLastTurn(*conversation_), "\"."));
  return true;
}

bool Chat::BeginAnew(const std::string& /*words*/) {
  Say("This is a new conversation.");
  while (!files_.empty()) Say(Concat("Removed ", files_.RemoveLast(), " from your next message."));
  // -c will mean the new conversation, and so does a choice since the last turn.
  const bool is_stopped = conversation_ && conversation_->stopped;
  const auto earlier =
      is_stopped ? DecodeConversation({conversation_->turns.answered}) : std::move(conversation_);
  if (earlier && earlier->round) PrintResumingCommand(*earlier, "");
  changes_.clear();
  shown_.reset();
  proposal_.reset();
  readers_.adds_all = false;
  SetConversation(std::nullopt);
  return true;
}

void Chat::AdviseToResume() const {
  if (!conversation_) return;
  Readers resumed;
  resumed.Follow(roster(), *conversation_);
  PrintResumingCommand(*conversation_,
                       LabelFor(resumed) == label_ ? "" : " -m " + up::ShellWord(label_));
}

void Chat::PrintResumingCommand(const EarlierConversation& conversation,
                                const std::string& flags) const {
  // A stopped message and an accepted proposal are in no proof.
  const std::optional<RoundId>& round = conversation.round;
  if (!round && (options_.no_history || !connection_->setup.config)) return;
  const std::string command = round ? "chat " + ShortId(*round) : "chat -c";
  context_.err << "To resume \"" << TitleOf(conversation.messages())
               << "\": " << context_.invocation.Advised(command + flags) << "\n";
}

}  // namespace decentd::chat
