#include "tests/sim/models.h"

#include <algorithm>
#include <array>
#include <string>

#include "node/core/limits.h"
#include "node/core/long_answers.h"

namespace decentd::sim {
namespace {

// The other answers have two results. Some claims are missing, in other words, or of another result.
void AddNoisyClaim(const CandidateAnswer& answer, Random random, SheetEntry& entry) {
  const bool common = answer.text == kCommonAnswer;
  entry.overall = static_cast<uint32_t>(random.Between(common ? 14'000 : 4'000, 20'000));
  entry.claim = common ? "right" : "wrong " + std::to_string(answer.digest.bytes[1] % 2);
  if (random.Chance(200)) entry.claim = std::array{"", "right", "right, too"}[random.Below(3)];
}

}  // namespace

bool SeededModels::Fails(Reply* reply) {
  reply->after_ms = random_.Between(plan_.shortest_ms, plan_.longest_ms);
  if (!random_.Chance(plan_.fails_permille)) return false;
  reply->payload = Abstain{AbstainReason::kModelFailed, "the model is out of order"};
  return true;
}

std::optional<Reply> SeededModels::Answer(const AnswerRequest& request) {
  Reply reply;
  if (random_.Chance(plan_.silent_permille)) return std::nullopt;
  if (Fails(&reply)) return reply;
  std::string text = "answer " + std::to_string(random_.Below(1000)) + " of node " +
                     std::to_string(self_.value) + " to " +
                     request.conversation->messages.back().content;
  if (Random length = random_.Fork(2); length.Chance(plan_.long_permille)) {
    text.append(length.Below(limits::kMaxPayloadBytes - 1'000) >> length.Below(8), '.');
  }
  if (random_.Fork(1).Chance(plan_.agrees_permille)) text = kCommonAnswer;
  if (random_.Chance(plan_.garbage_permille)) {
    switch (random_.Below(3)) {
      case 0: text = ""; break;
      case 1: text = "\xff\xfe\x00 no text"; break;
      default: text.assign(limits::kMaxPayloadBytes + 1, 'x'); break;
    }
  }
  // Different models can reach the level high, before which nodes wait longer.
  const std::string model = text == kCommonAnswer ? std::to_string(self_.value) : "simulated";
  reply.payload = decentd::Answer{std::move(text), model, "stop", {}};
  return reply;
}

std::optional<Reply> SeededModels::Judge(const JudgeRequest& request) {
  Reply reply;
  if (random_.Chance(plan_.silent_permille)) return std::nullopt;
  if (Fails(&reply)) return reply;
  using Judging = ModelPlan::Judging;
  if (plan_.judging == Judging::kSilent) return std::nullopt;
  reply.after_ms += plan_.slower_judge_ms;
  const bool garbage = random_.Chance(plan_.garbage_permille);
  const bool joins = random_.Fork(1'000).Chance(500);  // claims that all results are equal
  Sheet sheet{{}, {}, "simulated", {}};
  std::vector<SizedAnswer> sizes;
  for (const auto& one : request.answers) sizes.emplace_back(one.author, one.text, one.tool_calls);
  const std::vector<bool> too_long = TooLongAnswers(sizes, request.max_faulty_answers);
  for (const CandidateAnswer& candidate : request.answers) {
    SheetEntry entry{candidate.author, {}};
    // An answer has a worth that all honest judges see, each with a little noise.
    const int64_t worth = 4'000 + candidate.digest.bytes[0] * 40;
    for (size_t i = 0; i < request.criteria.size(); ++i) {
      entry.scores.push_back(static_cast<uint32_t>(worth + random_.Between(0, 2'000)));
    }
    const bool common = candidate.text == kCommonAnswer;
    if (plan_.judging == Judging::kTies) std::ranges::fill(entry.scores, 18'000u);
    if (plan_.judging == Judging::kNotices) std::ranges::fill(entry.scores, common ? 18'000 : 11'000);
    if (plan_.judging == Judging::kLies) std::ranges::fill(entry.scores, common ? 0 : 20'000);
    if (plan_.judging == Judging::kFooled) {
      entry.overall = common ? static_cast<uint32_t>(random_.Between(15'000, 20'000)) : 20'000;
      entry.claim = common ? "right" : "wrong";
    }
    if (plan_.judging == Judging::kPersuaded) {
      entry.overall = common ? 0 : 20'000;
      entry.claim = common ? "right" : "wrong";
    }
    if (plan_.judging == Judging::kClaims) AddNoisyClaim(candidate, random_.Fork(2'000), entry);
    if (plan_.judging == Judging::kLies && joins) entry.claim = "right";
    // A fork, so that declined answers do not change the other random numbers of a run.
    entry.declined = random_.Fork(candidate.author.value).Chance(plan_.declines_permille);
    if (entry.declined) {
      entry = {candidate.author, std::vector<uint32_t>(entry.scores.size()), true};
    }
    if (too_long[sheet.entries.size()] && plan_.judging != Judging::kLies) {
      entry = {entry.author, std::vector<uint32_t>(entry.scores.size()), true, "", true, false,
               entry.claim};
    }
    if (garbage) entry.scores.back() = limits::kMaxScore + 1;
    sheet.entries.push_back(std::move(entry));
  }
  if (std::ranges::all_of(sheet.entries, &SheetEntry::declined)) {
    reply.payload = Abstain{AbstainReason::kDeclined, "the model declines every answer"};
    return reply;
  }
  reply.payload = std::move(sheet);
  return reply;
}

}  // namespace decentd::sim
