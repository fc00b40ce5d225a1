#include "tools/decentctl/asking/question_log.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "node/core/bytes.h"
#include "node/questions/asking/audience.h"
#include "tools/decentctl/asking/stored_members.h"

namespace decentd {
namespace {

constexpr std::string_view kQuestionLogStart = "decentd questions 3\n";

// A shell can replace itself by its last command. It remains the parent of that command.
CommandOrigin AfterReplacement(std::span<const NotedQuestion> log, CommandOrigin origin) {
  for (const NotedQuestion& one : log) {
    if (one.origin.session == origin.session && one.origin.parent == origin.self) {
      origin.parent = origin.self;
    }
  }
  return origin;
}

// The commands of a pipeline race for the log, so their order is that of their processes.
size_t PositionInLog(const QuestionLog& log, const CommandOrigin& origin) {
  if (origin.parent == origin.self) return log.size();
  const auto is_younger = [&](const CommandOrigin& other) {
    return other.session == origin.session && other.parent == origin.parent &&
           other.self > origin.self;
  };
  size_t position = log.size();
  while (position > 0 && is_younger(log[position - 1].origin)) --position;
  return position;
}

// A question that has failed before its members were known can have been meant for only one.
bool LeavesOutReceiver(const NotedQuestion& question, const FoundAnswer& found) {
  if (question.receivers.empty()) return !question.is_unrestricted;
  return !MembersOutside(found.receivers, question.receivers).empty();
}

// Two questions of one session with equal results cause the same doubts.
std::string EffectOf(const NotedQuestion& question) {
  ByteWriter out;
  out.String(question.council);
  WriteStoredChoice(question.receivers, out);
  out.U8(question.is_confirmed ? 1 : 0);
  out.U8(question.is_unrestricted ? 1 : 0);
  return out.bytes();
}

// A helper that replaces itself with decentctl has the same parent as its caller, as have the
// threads of a program and adopted orphans. So the user can mean a question before the last one.
Doubt DoubtOfEarlier(const FoundAnswer& found, std::span<const NotedQuestion> earlier,
                     const CommandOrigin& origin) {
  Doubt doubt = Doubt::kNone;
  bool has_confirmed = false;  // a later conversation, in any session
  for (const NotedQuestion& one : std::views::reverse(earlier)) {
    const bool has_session = one.origin.session == origin.session ||
                             one.origin.session == SpaceOfSession(origin.session);
    const bool is_here = has_session && one.origin.self >= origin.parent;
    const bool is_elsewhere = !one.council.empty() && one.council != found.council;
    const bool is_narrower = !is_elsewhere && LeavesOutReceiver(one, found);
    const bool is_confirmed = one.is_confirmed && !is_elsewhere && !one.receivers.empty();
    if (is_narrower && is_here) return Doubt::kNarrowerBefore;
    // A person can forget to repeat the option that has named another council.
    if ((is_narrower || is_elsewhere) && !has_confirmed) doubt = Doubt::kNarrowerAnywhere;
    if (is_confirmed && is_here && one.origin.parent == origin.parent) break;
    has_confirmed |= is_confirmed;
  }
  return doubt;
}

}  // namespace

std::string_view SpaceOfSession(std::string_view session) {
  return session.substr(0, session.find('-'));
}

void AddQuestion(NotedQuestion question, QuestionLog& log) {
  question.origin = AfterReplacement(log, question.origin);
  const auto position = static_cast<ptrdiff_t>(PositionInLog(log, question.origin));
  log.insert(log.begin() + position, std::move(question));
}

NotedQuestion LostQuestions(const CommandOrigin& noticed_by) {
  // No command has this id, because 0 means none and the others are times.
  return {.id = 1,
          .origin = {.session = std::string(SpaceOfSession(noticed_by.session)),
                     .self = noticed_by.self}};
}

void DropRedundantQuestions(const std::function<bool(const NotedQuestion&)>& has_open_session,
                            QuestionLog& log) {
  std::set<std::pair<std::string, std::string>> later;  // effects, by session or for any session
  QuestionLog kept;
  for (NotedQuestion& one : std::views::reverse(log)) {
    const bool is_old = kept.size() >= kRecentQuestions;
    const std::string effect = EffectOf(one);
    const bool is_last_of_session = later.emplace(effect, one.origin.session).second;
    const bool is_last = later.emplace(effect, "any").second;
    if (is_old && !is_last && !(is_last_of_session && has_open_session(one))) continue;
    if (is_old) one.round.reset();  // the questions that have replaced it can be gone
    kept.push_back(std::move(one));
  }
  std::ranges::reverse(kept);
  log = std::move(kept);
}

std::span<const NotedQuestion> QuestionsBefore(const QuestionLog& log, uint64_t id,
                                               const CommandOrigin& origin) {
  const auto own = std::ranges::find(log, id, &NotedQuestion::id);
  if (own != log.end()) return {log.begin(), own};
  return std::span(log).first(PositionInLog(log, AfterReplacement(log, origin)));
}

Doubt DoubtAbout(const FoundAnswer& found, std::span<const NotedQuestion> earlier,
                 const CommandOrigin& origin) {
  const auto last = std::find_if(earlier.rbegin(), earlier.rend(), [&](const NotedQuestion& one) {
    return one.origin.session == origin.session;
  });
  if (origin.session.empty() || last == earlier.rend()) return Doubt::kNoQuestion;
  const CommandOrigin asker = AfterReplacement(earlier, origin);
  if (last->origin.parent != asker.parent) {
    return origin.parent == origin.self ? Doubt::kNoParent : Doubt::kOtherParent;
  }
  if (last->answer != found.digest) return Doubt::kNoAnswer;
  const auto lacks_receiver = [&](const NotedQuestion& later) {
    return later.council != found.council ||
           !MembersOutside(found.receivers, later.receivers).empty();
  };
  if (std::any_of(earlier.rbegin(), last, lacks_receiver)) return Doubt::kNarrowerQuestion;
  return DoubtOfEarlier(found, earlier, asker);
}

Doubt DoubtThatRemains(Doubt doubt, NewWords words) {
  if (doubt == Doubt::kNarrowerBefore && words == NewWords::kNoneOrAddressed) return Doubt::kNone;
  if (doubt == Doubt::kNarrowerAnywhere && words != NewWords::kOfPerson) return Doubt::kNone;
  return doubt;
}

std::string EncodeQuestionLog(const QuestionLog& log) {
  ByteWriter out;
  out.Raw(kQuestionLogStart);
  out.U16(static_cast<uint16_t>(log.size()));
  for (const NotedQuestion& one : log) {
    out.U64(one.id);
    out.String(one.origin.session);
    for (const ProcessKey& process : {one.origin.parent, one.origin.self}) {
      out.U64(process.start);
      out.U64(process.pid);
    }
    out.String(one.council);
    WriteStoredChoice(one.receivers, out);
    out.String(one.round ? one.round->Hex() : "");
    out.String(one.answer ? one.answer->Hex() : "");
    out.U8(one.is_confirmed ? 1 : 0);
    out.U8(one.is_unrestricted ? 1 : 0);
  }
  return out.bytes();
}

std::optional<QuestionLog> DecodeQuestionLog(std::string_view bytes) {
  ByteReader in(bytes);
  if (in.Raw(kQuestionLogStart.size()) != kQuestionLogStart) return std::nullopt;
  QuestionLog log(in.U16());
  for (NotedQuestion& one : log) {
    one.id = in.U64();
    one.origin.session = in.String();
    for (ProcessKey* process : {&one.origin.parent, &one.origin.self}) {
      process->start = in.U64();
      process->pid = in.U64();
    }
    one.council = in.String();
    one.receivers = ReadStoredChoice(in);
    if (const std::optional<Digest> round = Digest::FromHex(in.String())) one.round = {*round};
    one.answer = Digest::FromHex(in.String());
    one.is_confirmed = in.U8() == 1;
    one.is_unrestricted = in.U8() == 1;
  }
  if (!in.AtEnd()) return std::nullopt;
  return log;
}

}  // namespace decentd
