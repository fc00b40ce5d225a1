// The Client that asks real nodes, and verifies their proofs.
#pragma once

#include <functional>
#include <optional>
#include <utility>

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "node/questions/asking/days.h"
#include "node/questions/client/client.h"

namespace decentd {

class NodesClient : public Client {
 public:
  // The references must outlive the client.
  struct Settings {
    const CouncilClients& nodes;
    const Roster* trusted;  // as in Asker
    std::function<const Roster*(const RoundId&)>
        roster_of;  // a stored round; null: none is trusted
    std::function<absl::StatusOr<const Signer*>()> load_key;  // only called to sign
    bool submit_to_all = false;
    UtcOffset utc_offset{};
  };

  explicit NodesClient(Settings settings) : settings_(std::move(settings)) {}

  OrFailure<Answered> Ask(InquiryRequest request, Observer& observer) override;
  OrFailure<Answered> Fetch(const RoundId& round, const OnWarning& warn) override;
  OrFailure<Step> FirstStep(InquiryRequest request) override;
  OrFailure<CostEstimates> Estimate(const Query& query, std::span<const size_t> further) override;

 private:
  std::optional<Failure> Admit(InquiryRequest& request) const;
  absl::Status AddGuardsOfNodes(NewQuery& query) const;
  std::optional<Failure> Afford(Step& step, Observer& observer);
  OrFailure<FetchedBundle> AskStep(Step& step, Inquiry& inquiry, Observer& observer);
  Failure WhyNoProof(const RoundId& round, const FetchFailure& failure) const;

  Settings settings_;
};

}  // namespace decentd
