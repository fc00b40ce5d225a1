// The bytes of peers: signed bodies, rosters and proofs.
#include "node/proof/verify.h"
#include "node/questions/report/decent_json.h"
#include "tests/fuzz/target.h"
#include "tests/proof/bundle_maker.h"

namespace decentd::fuzz {
namespace {

const testing::TestCluster& Council(bool newest) {
  static const testing::TestCluster old(4, 1, testing::Version1);
  static const testing::TestCluster present(4);
  return newest ? present : old;
}

// A faulty node can sign any bytes, so the checks behind the signatures must be reached.
struct AnySignature : SignatureScheme {
  bool Verify(const PublicKey&, std::string_view, const Digest&, std::string_view,
              std::string_view) const override {
    return true;
  }
};

template <class Decode>
void CheckRoundTrip(std::string_view body, Decode decode) {
  const auto value = decode(body);
  if (!value) return;
  const std::string encoded = EncodeBody(*value);
  const auto again = decode(encoded);
  Require(again && EncodeBody(*again) == encoded);
}

void ReadBody(std::string_view body) {
  CheckRoundTrip(body, [](auto bytes) { return DecodeQuery(bytes); });
  CheckRoundTrip(body, DecodeSponsor);
  CheckRoundTrip(body, DecodeDecision);
  CheckRoundTrip(body, DecodeHeartbeat);
  for (const bool newest : {false, true}) {
    const Roster& roster = Council(newest).roster();
    CheckRoundTrip(body, [&](auto bytes) { return DecodePropose(roster, bytes); });
    CheckRoundTrip(body, [&](auto bytes) { return DecodeVotes(roster, bytes); });
  }
  if (const auto roster = Roster::FromCanonicalBytes(body))
    Require(roster->CanonicalBytes() == body);
}

// The input lacks the final digest, which no mutation would find.
void ReadBundle(std::string_view input) {
  const std::string bytes = std::string(input).append(Sha256(input).View());
  if (const auto bundle = DecodeBundle(bytes); bundle.ok()) Require(EncodeBundle(*bundle) == bytes);
  const auto checked = VerifyBundle(bytes, nullptr, 0, AnySignature());
  if (checked.ok()) Require(!DecentJson(*checked).dump().empty());
}

std::vector<Bundle> SampleBundles() {
  std::vector<testing::BundleOptions> rounds(4);
  rounds[1].abstaining_workers = {0, 1, 2};
  rounds[2].committee = 3;
  rounds[3].silent_evaluators = {1};
  rounds[3].declining = {{0, 2}};
  rounds[3].usage = {{0, {1, 2, 3, 4}}};
  std::vector<Bundle> bundles;
  for (const auto& round : rounds) {
    for (const bool newest : {false, true}) {
      bundles.push_back(testing::BundleMaker(Council(newest), round).Make());
    }
  }
  return bundles;
}

}  // namespace

Target Codec() {
  Query query = Council(true).MakeQuery();
  query.messages.push_back({"assistant", "", {{"id", "run", "{}"}}});
  query.messages.push_back({"tool", "done", {}, "id", true, {{"image/gif", "GIF89a", 2}}});
  query.offer.tools = {{"run", "Runs.", "{}", true, {"why"}}};
  query.sampling = {5, 0.5, 0.5, 1, {"end"}, "{}", "low", "key"};
  Target target{ReadBody, {EncodeBody(query), EncodeBody(Heartbeat{1, 2})}};
  for (const Bundle& bundle : SampleBundles()) {
    target.seeds.push_back(bundle.roster);
    target.seeds.push_back(bundle.decisions.front()->body);
    for (const BundleSlot& slot : bundle.slots) {
      target.seeds.push_back(slot.proposal->body);
      target.seeds.push_back(slot.certificate.front()->body);
    }
  }
  return target;
}

Target Bundles() {
  Target target{ReadBundle, {}};
  for (const Bundle& bundle : SampleBundles()) {
    const std::string bytes = EncodeBundle(bundle);
    target.seeds.push_back(bytes.substr(0, bytes.size() - Digest().View().size()));
  }
  return target;
}

}  // namespace decentd::fuzz
