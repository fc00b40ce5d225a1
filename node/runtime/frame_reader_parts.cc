// Assembles large Queries from the parts that this node has, and those that a peer sends
// (SPEC.md, section 10).
#include <algorithm>
#include <utility>
#include <variant>

#include "node/core/query_weight.h"
#include "node/runtime/database/split_record.h"
#include "node/runtime/frame_reader.h"
#include "node/runtime/gossip/exchange.h"

namespace decentd {

action::FramePtr FrameReader::Ask(const action::AskRecord& ask) {
  {
    const std::lock_guard lock(mutex_);
    std::shared_ptr<Fetch>& fetch = fetches_[{ask.peer, ask.only_query}];
    if (fetch && fetch->round == ask.round && !fetch->wanted.empty()) {
      return exchange::WantParts(ask.round, !ask.only_query, fetch->wanted);
    }
    fetch = std::make_shared<Fetch>(Fetch{ask.round});
  }
  if (ask.only_query) return exchange::WantQuery(ask.round);
  return exchange::WantRecord(ask.round, ExpectRecord(ask.peer, ask.round));
}

std::shared_ptr<FrameReader::Fetch> FrameReader::FindFetch(const Source& source,
                                                           const std::string& round_id) {
  const std::lock_guard lock(mutex_);
  const auto found = fetches_.find(source);
  if (found == fetches_.end() || found->second->round.digest.View() != round_id) return nullptr;
  return found->second;
}

void FrameReader::ReadOffer(NodeIndex peer, peer::v1::QueryOffer& offer, Result& out) {
  const std::optional<RoundId> round = exchange::ToRoundId(offer.round_id());
  const std::optional<Digest> root = Digest::FromBytes(offer.root());
  if (!verifier_.roster().Allows(Feature::kLargeQueries) || !round || !root ||
      std::cmp_greater(offer.parts_size(), parts::kMaxInFrame)) {
    out.inputs.push_back(input::Fault{peer, FaultKind::kUndecodable});
    return;
  }
  const Source source{peer, true};
  if (!offer.parts().empty()) {
    // The sponsor's new parts usually complete the Query, so the round needs no further message.
    Fetch pushed{*round, {}, offer.signature(), PartAssembly(store_, *root)};
    for (std::string& part : *offer.mutable_parts()) {
      const Digest digest = Sha256(part);
      pushed.parts->Add(digest, std::move(part));
    }
    if (Assemble(source, pushed, out)) return;
  }
  out.inputs.push_back(input::QueryOffered{peer, *round});
  const std::shared_ptr<Fetch> fetch = FindFetch(source, offer.round_id());
  if (!fetch || fetch->parts) return;
  fetch->rest = offer.signature();
  fetch->parts.emplace(store_, *root);
  Continue(source, fetch, out);
}

void FrameReader::ReadSplitRecord(NodeIndex peer, const RoundId& round, std::string record,
                                  Result& out) {
  const Source source{peer, false};
  const std::shared_ptr<Fetch> fetch = FindFetch(source, std::string(round.digest.View()));
  if (!fetch) return;
  fetch->parts.emplace(store_, *split_record::RootOf(record));
  fetch->rest = std::move(record);
  Continue(source, fetch, out);
}

// Ignores parts that were not requested. They are no fault, because a reply can be late.
void FrameReader::ReadParts(NodeIndex peer, peer::v1::Parts& reply, Result& out) {
  if (!verifier_.roster().Allows(Feature::kLargeQueries) ||
      std::cmp_greater(reply.parts_size(), parts::kMaxWanted)) {
    out.inputs.push_back(input::Fault{peer, FaultKind::kUndecodable});
    return;
  }
  const Source source{peer, !reply.record()};
  const std::shared_ptr<Fetch> fetch = FindFetch(source, reply.round_id());
  if (!fetch) return;
  bool progress = false;
  for (std::string& part : *reply.mutable_parts()) {
    const Digest digest = Sha256(part);
    // Only this thread changes `wanted`.
    if (std::ranges::find(fetch->wanted, digest) == fetch->wanted.end()) continue;
    fetch->parts->Add(digest, std::move(part));
    progress = true;
  }
  if (progress) Continue(source, fetch, out);
}

void FrameReader::Continue(const Source& source, const std::shared_ptr<Fetch>& fetch, Result& out) {
  if (!Assemble(source, *fetch, out)) {
    out.inputs.push_back(input::RecordPart{source.first, fetch->round, source.second});
    return;
  }
  out.bytes = 0;  // the mailbox must not drop what this node has requested
  const std::lock_guard lock(mutex_);
  std::erase_if(fetches_, [&](const auto& one) { return one.second == fetch; });
}

bool FrameReader::Assemble(const Source& source, Fetch& fetch, Result& out) {
  const auto [from, only_query] = source;
  std::optional<parts::Joined> joined = fetch.parts->Join(out.work);
  if (joined && !joined->missing.empty()) {
    const std::lock_guard lock(mutex_);
    fetch.wanted = std::move(joined->missing);
    return false;
  }
  fetch.parts.reset();
  // An empty body fails the checks below.
  std::string body = joined ? std::move(joined->body) : "";
  out.work += body.size();
  if (!only_query) {
    CheckRecord(from, fetch.round, split_record::Complete(fetch.rest, std::move(body)).value_or(""),
                out);
    return true;
  }
  body.shrink_to_fit();
  auto verified = verifier_.Verify({Kind::kQuery, kClientAuthor, std::move(body), fetch.rest});
  auto* query = std::get_if<Verified<Query>>(std::get_if<AnyVerified>(&verified));
  if (query == nullptr) {
    out.inputs.push_back(input::Fault{from, std::get<FaultKind>(verified)});
  } else if (query->body_digest() != fetch.round.digest) {
    out.inputs.push_back(input::Fault{from, FaultKind::kUndecodable});
  } else {
    out.bytes += QueryWeight(*query);
    out.inputs.push_back(input::Message{from, std::move(*query)});
  }
  return true;
}

}  // namespace decentd
