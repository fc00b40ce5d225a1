#include "tools/decentctl/asking/question_log.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "node/core/bytes.h"
#include "node/questions/asking/audience.h"
#include "tools/decentctl/asking/stored_members.h"

namespace decentd {
namespace {

constexpr std::string_view kQuestionLogStart = "decentd questions 2\n";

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

// A helper that replaces itself with decentctl has the same parent as its caller, as have the
// threads of a program and adopted orphans. So the user can mean a question before the last one.
Doubt DoubtOfEarlier(const FoundAnswer& found, std::span<const NotedQuestion> earlier,
                     const CommandOrigin& origin) {
  Doubt doubt = Doubt::kNone;
  bool has_confirmed = false;  // a later conversation, in any session
  for (const NotedQuestion& one : std::views::reverse(earlier)) {
    if (one.council != found.council || one.receivers.empty()) continue;
    const bool is_here = one.origin.session == origin.session && one.origin.self >= origin.parent;
    const bool is_narrower = !MembersOutside(found.receivers, one.receivers).empty();
    if (is_narrower && is_here) return Doubt::kNarrowerBefore;
    if (is_narrower && !has_confirmed) doubt = Doubt::kNarrowerAnywhere;
    if (one.is_confirmed && is_here && one.origin.parent == origin.parent) break;
    has_confirmed |= one.is_confirmed;
  }
  return doubt;
}

}  // namespace

void AddQuestion(NotedQuestion question, QuestionLog& log) {
  if (log.size() >= kMaxNotedQuestions) log.erase(log.begin());
  question.origin = AfterReplacement(log, question.origin);
  const auto position = static_cast<ptrdiff_t>(PositionInLog(log, question.origin));
  log.insert(log.begin() + position, std::move(question));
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
  }
  return out.bytes();
}

QuestionLog DecodeQuestionLog(std::string_view bytes) {
  ByteReader in(bytes);
  if (in.Raw(kQuestionLogStart.size()) != kQuestionLogStart) return {};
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
  }
  return in.AtEnd() ? log : QuestionLog();
}

}  // namespace decentd
