// A request whose cost is reserved in the ledger. It can outlive its round.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "node/spending/spending.h"

namespace decentd::spending {

class Spending::OpenRequest final : public ReservedCost {
 public:
  struct Terms {
    RowKey row{};
    Request request{};
    bool binds = false, binds_dollars = false;
    bool is_probe = false, may_close_stream = true;
    int64_t reply_tokens = 0;
    Amount amount{};
    std::string round{};       // as in RoundShape
    int64_t known_tokens = 0;  // as in SheetShape
  };

  OpenRequest(Spending& spending, Terms terms) : spending_(spending), terms_(std::move(terms)) {}
  ~OpenRequest() override;

  bool binds() const override { return terms_.binds; }
  bool binds_dollars() const override { return terms_.binds_dollars; }
  int64_t reply_tokens() const override { return terms_.reply_tokens; }
  bool is_probe() const override { return terms_.is_probe; }
  bool may_close_stream() const override { return terms_.may_close_stream; }
  void Abandon() override;
  void OnStoppedStream() override;
  void End(const Usage& reported, int64_t reply_tokens) override;
  void EndBroken(int64_t reply_tokens) override;

  const Terms& terms() const { return terms_; }
  // Whether other requests should wait for its report. REQUIRES: the mutex of the Spending.
  bool IsAwaited(int64_t now_unix_ms) const;

 private:
  enum class Ending : uint8_t { kReply, kError, kBroken, kClosed };

  bool IsCutAt(int64_t written) const { return terms_.request.reply && written >= reply_tokens(); }
  void Finish(Ending ending, const Usage& reported, int64_t reply_tokens);
  void WriteNotes(int64_t written) const;
  void Settle(Ending ending, const Usage& reported, int64_t reply_tokens);
  void InformBreaker(Ending ending);  // REQUIRES: the mutex of the Spending

  Spending& spending_;
  const Terms terms_;
  bool ended_ = false;
  std::optional<int64_t> late_since_ms_;  // written under the mutex of spending_
  bool is_stopped_stream_ = false;        // likewise
};

}  // namespace decentd::spending
