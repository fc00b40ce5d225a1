// A node sends a query only to the models and servers that it had when the query was signed
// (SPEC.md, section 11). The author may have chosen the member because its model was local. A
// second pass repeats the text of its first round, so that round's time counts. Not thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "decentd/store/v1/store.pb.h"
#include "node/core/message.h"
#include "storage/store.h"

namespace decentd {

class Receivers {
 public:
  // For the answering model and the judge. A mark identifies a model with its server.
  using Marks = std::array<std::string, 2>;
  struct Options {
    Marks marks{};
    bool changed = false;  // a later roster gives this node another model
    // This roster's name means another model, so it receives only first questions to all members.
    std::array<bool, 2> misnamed{};
  };
  struct Allowed {
    bool answer = true, judge = true;
  };

  // The store must outlive this object.
  absl::Status Open(const Store& store, const Options& options, int64_t longest_lifetime_ms,
                    int64_t now_unix_ms, WriteBatch& writes);
  // A peer lists an open round that this node has missed, so the round can be older than a change.
  void OnMissed(const RoundId& round);
  // `first`: the first record of the round's journal.
  void Record(const RoundId& round, const Query& query, int64_t now_unix_ms,
              store::v1::JournalRecord& first);
  Allowed AllowedBy(const store::v1::JournalRecord& first) const;

 private:
  // A round that this node has joined. Its second pass can arrive before its proof is stored.
  struct Recent {
    RoundId round;
    int64_t signed_unix_ms = 0;
  };

  bool has_changed() const { return changed_unix_ms_[0] != 0 || changed_unix_ms_[1] != 0; }
  int64_t SigningMsOfParent(const RoundId& parent) const;  // 0 if this node lacks the round

  const Store* store_ = nullptr;
  std::deque<Recent> recent_;
  Options options_;
  int64_t longest_lifetime_ms_ = 0;
  std::array<int64_t, 2> changed_unix_ms_{};  // 0 without a change
  std::set<RoundId> missed_;
};

}  // namespace decentd
