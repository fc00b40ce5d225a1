#include "tests/sim/cluster.h"

#include <algorithm>
#include <array>

#include "node/codec/peer_codec.h"
#include "node/core/bytes.h"
#include "tests/sim/random.h"
#include "tests/sim/signatures.h"

namespace decentd::sim {
namespace {

std::unique_ptr<Signer> MakeSigner(bool real, uint64_t number) {
  if (!real) return StandInSigner(number);
  return IdentityOf(number);
}

}  // namespace

std::unique_ptr<Ed25519Identity> IdentityOf(uint64_t number) {
  std::array<uint8_t, 32> seed{};
  seed[0] = static_cast<uint8_t>(number);
  seed[1] = static_cast<uint8_t>(number >> 8);
  return SignerFromSeed(seed);
}

Cluster::Cluster(const Plan& plan, SignatureCounts* counts)
    : scheme_(plan.real_signatures ? &Ed25519Scheme() : &StandInScheme()),
      client_(MakeSigner(plan.real_signatures, 0xFFFF)) {
  if (counts != nullptr) {
    counting_ = std::make_unique<CountingScheme>(*scheme_, *counts);
    scheme_ = counting_.get();
  }
  const auto has = [](const std::vector<int>& nodes, int node) {
    return std::ranges::find(nodes, node) != nodes.end();
  };
  std::vector<RosterNode> nodes;
  for (int i = 0; i < plan.n; ++i) {
    signers_.push_back(plan.keys.empty() ? MakeSigner(plan.real_signatures, static_cast<uint64_t>(i))
                                         : StandInSigner(plan.keys[static_cast<size_t>(i)]));
    if (counts != nullptr) {
      signers_.back() = std::make_unique<CountingSigner>(std::move(signers_.back()), *counts);
    }
    RosterNode node;
    node.name = "node-" + std::to_string(i);
    node.key = signers_.back()->public_key();
    node.worker = !has(plan.only_evaluators, i);
    node.evaluator = !has(plan.only_workers, i);
    nodes.push_back(std::move(node));
  }
  roster_ = std::make_unique<const Roster>(plan.epoch, std::move(nodes), plan.parameters);
}

Cluster::Cluster(const Roster& roster)
    : scheme_(&StandInScheme()),
      client_(StandInSigner(0xFFFF)),
      roster_(std::make_unique<const Roster>(roster)) {
  for (const RosterNode& node : roster.nodes()) signers_.push_back(StandInSigner(node.key));
}

std::vector<std::string> Cluster::NamesOf(const std::vector<int>& nodes) const {
  std::vector<std::string> names;
  for (const int node : nodes) names.push_back(roster_->node(Index(node)).name);
  std::ranges::sort(names);
  return names;
}

Envelope Cluster::SignQuery(const std::string& question, uint64_t number, int64_t expiry_unix_ms,
                            const Question& options) const {
  Query query;
  query.client_key = client_->public_key();
  Random letters(1);  // all questions continue one conversation
  for (int step = 0; step < options.earlier_steps; ++step) {
    std::string text;
    while (text.size() < 2'000) text += std::to_string(letters.Next());
    query.messages.push_back({"user", std::move(text)});
  }
  query.messages.push_back({"user", question});
  ByteWriter nonce;
  nonce.U64(0);
  nonce.U64(number);
  query.nonce = nonce.bytes();
  query.expiry_unix_ms = expiry_unix_ms;
  query.committee = static_cast<uint32_t>(options.committee);
  query.members = NamesOf(options.members);
  query.wait_for_all = options.wait_for_all;
  query.judges_optional = options.judges_optional;
  for (int i = 0; i < options.candidates; ++i) {
    query.candidates.push_back({"given answer " + std::to_string(i), "", "", {}});
  }
  Envelope envelope{Kind::kQuery, kClientAuthor, EncodeBody(query), {}};
  envelope.signature = client_->Sign(KindName(Kind::kQuery), roster_->cluster_id(), envelope.body);
  return envelope;
}

}  // namespace decentd::sim
