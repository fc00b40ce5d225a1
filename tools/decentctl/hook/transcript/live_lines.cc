#include "tools/decentctl/hook/transcript/live_lines.h"

#include <algorithm>
#include <optional>

#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "tools/decentctl/hook/transcript/transcript_line.h"

namespace decentd::hook {
namespace {

using LineList = std::vector<std::string_view>;

// The text after the first `name`, which includes its quotes and colon. Empty if there is none.
std::string_view AfterName(std::string_view line, std::string_view name) {
  const size_t at = FindText(line, name);
  return at == line.npos ? "" : Trim(line.substr(at + name.size()));
}

// The id of the line that this one continues: empty for the first one. No value: it has no link.
std::optional<std::string_view> ParentOf(std::string_view line) {
  const std::string_view value = AfterName(line, R"("parentUuid":)");
  if (value.empty() || AfterName(line, R"("isSidechain":)").starts_with("true"))
    return std::nullopt;
  if (value.starts_with('"')) return value.substr(0, value.find('"', 1) + 1);
  // A summary begins a new chain, but the user's earlier decisions still apply.
  if (ContainsAny(line, {R"("compact_boundary")", R"("isCompactSummary")"})) return std::nullopt;
  return "";
}

bool HasId(std::string_view line, std::string_view quoted_id) {
  for (std::string_view rest = line; !(rest = AfterName(rest, R"("uuid":)")).empty();) {
    if (rest.starts_with(quoted_id)) return true;
  }
  return false;
}

bool IsTypedMessage(const LineList& lines, size_t index) {
  if (!MayHaveMessage(lines[index])) return false;
  return std::ranges::count(EntriesOf({&lines[index], 1}), Entry::Kind::kRequest, &Entry::kind) > 0;
}

// Claude Code continues from an earlier line. Concurrent calls also branch, but a rewound branch
// has a message of the user.
void BlankRewoundBranches(LineList& lines) {
  constexpr int kMaxBrokenLinks = 16;  // each one costs a search through all earlier lines
  int broken = 0;
  for (size_t end = lines.size(); end > 0 && broken < kMaxBrokenLinks;) {
    const size_t child = --end;
    const std::optional<std::string_view> parent = ParentOf(lines[child]);
    if (!parent) continue;
    size_t begin = parent->empty() ? 0 : child;  // of the lines between parent and child
    while (begin > 0 && !HasId(lines[begin - 1], *parent)) --begin;
    if (begin == 0 && !parent->empty()) {
      ++broken;
      continue;
    }
    bool rewound = false;
    for (size_t i = begin; i < child && !rewound; ++i) {
      rewound = ParentOf(lines[i]) && IsTypedMessage(lines, i);
    }
    for (size_t i = begin; rewound && i < child; ++i) lines[i] = {};
    end = begin;
  }
}

// Codex writes how many of the user's turns it has removed.
void BlankRolledBackTurns(LineList& lines) {
  for (size_t end = 0; end < lines.size(); ++end) {
    if (FindText(lines[end], R"("thread_rolled_back")") == std::string_view::npos) continue;
    const auto line = ParseJson<nlohmann::json>(lines[end]);
    if (TextAt(line, {"payload", "type"}) != "thread_rolled_back") continue;
    uint64_t turns = CountAt(line, {"payload", "num_turns"}).value_or(0);
    for (size_t i = end; i > 0 && turns > 0; lines[i] = {}) {
      if (IsTypedMessage(lines, --i)) --turns;
    }
  }
}

}  // namespace

std::vector<std::string_view> LiveLines(std::string_view transcript) {
  LineList lines = Split(transcript, '\n');
  BlankRewoundBranches(lines);
  BlankRolledBackTurns(lines);
  std::erase(lines, "");
  return lines;
}

std::string StartFolderIn(std::string_view transcript) {
  const size_t at = FindText(transcript, R"("cwd":)");
  if (at == transcript.npos) return "";
  const size_t begin = transcript.rfind('\n', at) + 1;
  const auto line =
      ParseJson<nlohmann::json>(transcript.substr(begin, transcript.find('\n', at) - begin));
  return line.contains("cwd") ? TextAt(line, {"cwd"}) : TextAt(line, {"payload", "cwd"});
}

}  // namespace decentd::hook
