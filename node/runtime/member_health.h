// The problems that members report about themselves (SPEC.md, section 6). A false report can
// only exclude its own author. Times are monotonic, in ms. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "decentd/peer/v1/peer.pb.h"
#include "node/core/round.h"
#include "node/llm/models.h"

namespace decentd {

struct Health {
  int64_t silent_until_unix_ms = 0;  // it does not vote in rounds whose Query expires until then
  std::string not_voting_because{};
  ModelErrors errors{};
  std::string over_budget{}, budget_notice{};
  friend bool operator==(const Health&, const Health&) = default;
};

// Shortens the texts to one line each.
Health ReadHealth(const peer::v1::Health& proto);
peer::v1::Frame HealthFrame(const Health& health);

class MemberHealth {
 public:
  void OnReport(NodeIndex member, Health health, int64_t now_ms);
  // A new link can belong to a restarted node with other settings.
  void OnLinkUp(NodeIndex member) { abstained_.erase(member); }
  // Abstentions are the only source for members without a direct link.
  void OnNotice(const Round& round, const Notice& notice);

  // Lets reports expire. True if the results of SilentIn have changed. Rounds journal each change,
  // so this happens at most once in a second.
  bool Advance(int64_t now_ms);
  NodeSet SilentIn(const Query& query) const;
  Health Of(NodeIndex member) const;

 private:
  struct Report {
    Health health;
    int64_t received_ms = 0;
  };

  // Why a member's latest answer and its latest score sheet were abstentions.
  struct Abstentions {
    ModelErrors errors{};
    std::string answer_budget{}, judge_budget{};
  };

  std::map<NodeIndex, Report> reports_;
  std::map<NodeIndex, Abstentions> abstained_;
  std::map<NodeIndex, int64_t> silent_until_unix_ms_;
  int64_t next_change_ms_ = 0;
};

}  // namespace decentd
