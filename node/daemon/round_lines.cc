#include "node/daemon/round_lines.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/runtime/database/keys.h"

namespace decentd::round_cache {

RoundLines::RoundLines(const RoundFilter& filter, std::string after)
    : filter_(filter), after_(std::move(after)) {}

void RoundLines::Add(const std::string& position, const Origin& origin, bool matches) {
  const bool needs_lines = filter_.fold || !filter_.run.empty();
  if (needs_lines && !origin.run.empty()) {
    if (matches) AddToRun(position, origin);
  } else if (needs_lines && origin.opening != Digest{}) {
    AddToConversation(position, origin, matches);
  } else if (matches && filter_.run.empty()) {
    List({position});
  }
}

void RoundLines::AddToRun(const std::string& position, const Origin& origin) {
  const absl::CivilDay day = absl::ToCivilDay(absl::FromUnixMillis(TimeAt(position)), zone_);
  const std::string id = Concat(origin.run, "-", absl::FormatCivilTime(day));
  OpenLine& line = open_[id];
  if (line.run.rounds++ == 0) {
    line.newest = line.position = position;
    line.run.id = id;
    line.run.kind = id.substr(0, id.find('-'));
    const int64_t midnight = absl::ToUnixMillis(absl::FromCivil(day, zone_));
    line.day_start =
        keys::BigEndian(static_cast<uint64_t>(std::max(midnight, filter_.since_unix_ms)));
  }
  line.matching.push_back(position);
}

void RoundLines::AddToConversation(const std::string& position, const Origin& origin,
                                   bool matches) {
  const std::string key(origin.opening.View());
  const bool is_alone = !origin.follows || TimeAt(position) < filter_.since_unix_ms;
  if (is_alone && !matches && !open_.contains(key)) return;
  OpenLine& line = open_[key];
  FoldedRun& run = line.run;
  if (run.rounds++ == 0) line.newest = position;
  if (run.rounds == 1 || (origin.has_result && !line.has_result)) {
    line.position = position;
    line.has_result = origin.has_result;
    run.turns = origin.turn;
  }
  line.first = RoundAt(position);
  run.id = line.first.Hex();
  run.kind = kConversationKind;
  run.micro_usd += origin.micro_usd;
  run.cost_unknown |= origin.cost_unknown;
  if (matches) line.matching.push_back(position);
  if (!origin.follows) Close(open_.extract(key).mapped());
}

void RoundLines::Close(const OpenLine& line) {
  if (line.matching.empty() || (!filter_.run.empty() && filter_.run != line.run.id)) return;
  if (!filter_.fold) {
    for (const std::string& position : line.matching) List({position});
    return;
  }
  const bool is_single = line.run.kind == kConversationKind && line.run.rounds == 1;
  List(is_single ? Line{line.position} : Line(line));
}

void RoundLines::List(const Line& line) {
  if (line.position >= after_) return;
  listed_.emplace(line.position, line);
  if (listed_.size() > filter_.limit) listed_.erase(std::prev(listed_.end()));
}

void RoundLines::Reach(const std::string& position) {
  reached_ = position;
  std::erase_if(open_, [&](const auto& entry) {
    const bool is_complete = position <= entry.second.day_start;
    if (is_complete) Close(entry.second);
    return is_complete;
  });
}

bool RoundLines::IsPageComplete() const {
  const bool is_full = listed_.size() >= filter_.limit;
  const std::string since = keys::BigEndian(static_cast<uint64_t>(filter_.since_unix_ms));
  if (!is_full && reached_ >= since) return false;
  const std::string oldest = is_full ? listed_.rbegin()->first : "";
  return std::ranges::all_of(open_,
                             [&](const auto& entry) { return entry.second.newest < oldest; });
}

std::vector<RoundLines::Line> RoundLines::Page() const {
  std::vector<Line> lines;
  lines.reserve(listed_.size());
  for (const auto& [position, line] : listed_) lines.push_back(line);
  return lines;
}

}  // namespace decentd::round_cache
