// Plans a request together with the other calls of its round that the same ledger pays. Pure.
//
// The nodes of `up` share one budget. If each one planned alone, the first could pay for a round
// that the others cannot finish. So the first node admits the round for all, and leaves notes in
// the ledger. It assumes its own tokens for the others, at their prices.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "node/spending/allowance.h"

namespace decentd::spending {

struct RoundMember {
  std::string name{};
  bool answers = false, judges = false;
};

// The requests for one score sheet, as far as the question shows them.
struct SheetShape {
  int requests = 0;          // 0: the round needs no sheet
  int answers = 0;           // in each request, that models have yet to write
  int64_t known_tokens = 0;  // in each request: the question, and the client's candidates
  // Most rows of a table need no judge, so their forecasts would refuse rows that can be paid.
  bool only_in_dispute = false;
};

struct RoundShape {
  std::string id{};  // the subject of its notes; empty if the ledger is not shared
  SheetShape sheet{};
  std::vector<RoundMember> others{};
  int spare_members = 0;  // the round can succeed without so many
};

// The note with which a node informs the others that its request has ended.
std::string NoteOfEnd(const std::string& node, Phase phase, bool cut);

// A request can leave.
struct Start {
  int64_t reply_tokens = 0;
  Amount sheet{};    // the forecast for this node
  Amount dispute{};  // as in PricedRequest
};

struct PlannedRequest {
  std::variant<Start, Wait, Refusal> outcome{};
  Notes notes{};  // for the ledger, if the outcome applies
};

// The knowledge of one node about one round and one payer.
struct RoundPlanner {
  const std::string& node;
  ModelRates own_rates;
  const RatesByNode& sharing_nodes;
  const RoundShape& round;
  const Allowance& allowance;
  const ReplyHistory& history;

  // Both require a request with a range.
  PricedRequest Price(const Request& request, const Notes& notes) const;
  // `has_begun`: this node has sent a request in this round.
  PlannedRequest Plan(const Request& request, const Notes& notes, bool has_begun) const;
};

}  // namespace decentd::spending
